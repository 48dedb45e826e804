/** Runnable examples. */
module dev.pinwheel.etcd.examples {
    requires dev.pinwheel.etcd.api;
    requires dev.pinwheel.etcd.embedded;
    requires dev.pinwheel.etcd.support;
    requires java.logging;
    requires java.net.http;
    requires static org.jspecify;
}
