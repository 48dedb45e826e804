/** Metrics and traces of Pinwheel's clients, with Micrometer. */
module dev.pinwheel.etcd.micrometer {
    requires transitive dev.pinwheel.etcd.api;
    requires transitive micrometer.commons;
    requires transitive micrometer.core;
    requires transitive micrometer.observation;

    exports dev.pinwheel.etcd.micrometer;
}
