/** Certifies HTTP transports: extend {@code TransportTck}. */
module dev.pinwheel.etcd.tck {
    requires dev.pinwheel.etcd.embedded;
    requires dev.pinwheel.etcd.support;
    requires java.logging; // To search the logs of HTTP stacks.
    requires java.management;
    requires jdk.management; // For the number of file handles.
    requires net.jqwik.api;
    requires transitive dev.pinwheel.etcd.api;
    requires transitive org.junit.jupiter.api;
    requires org.junit.jupiter.params;
    requires org.opentest4j;
    requires static transitive org.jspecify;

    exports dev.pinwheel.etcd.tck;
}
