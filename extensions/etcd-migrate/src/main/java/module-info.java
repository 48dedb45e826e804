/** Copies a live tree of etcd's v2 API to the v3 API. */
module dev.pinwheel.etcd.migrate {
    requires transitive dev.pinwheel.etcd.api;
    requires dev.pinwheel.etcd.support;
    requires java.logging;
    requires tools.jackson.core;
    requires static transitive org.jspecify;

    exports dev.pinwheel.etcd.migrate;
}
