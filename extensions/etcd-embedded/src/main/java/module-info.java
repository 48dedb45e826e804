/**
 * An etcd cluster in memory, over real gRPC and HTTP, for tests.
 *
 * <p>Needs only the JDK. Start with {@link dev.pinwheel.etcd.embedded.EmbeddedEtcd#start(int)}.
 */
@SuppressWarnings("module") // The certification suite, which uses the server, is compiled later.
module dev.pinwheel.etcd.embedded {
    requires java.naming;
    requires static org.junit.jupiter.api; // Only for tests that use the extension.
    requires static transitive org.jspecify;

    exports dev.pinwheel.etcd.embedded;
    exports dev.pinwheel.etcd.embedded.command;
    exports dev.pinwheel.etcd.embedded.fault;
    exports dev.pinwheel.etcd.embedded.journal;
    exports dev.pinwheel.etcd.embedded.wire.http2 to
            dev.pinwheel.etcd.tck;
    exports dev.pinwheel.etcd.embedded.junit;
    exports dev.pinwheel.etcd.embedded.request;
    exports dev.pinwheel.etcd.embedded.server;
    exports dev.pinwheel.etcd.embedded.wire.server to
            dev.pinwheel.etcd.tck;
    exports dev.pinwheel.etcd.embedded.tls;
    exports dev.pinwheel.etcd.embedded.version to
            dev.pinwheel.etcd.tck;
}
