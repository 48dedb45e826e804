/** Helpers that the transports, the core and the extensions share. Only transport authors need to require it. */
@SuppressWarnings("module") // The targets of the qualified export are compiled after this module.
module dev.pinwheel.etcd.support {
    requires transitive dev.pinwheel.etcd.api;
    requires static java.logging;
    requires static transitive org.jspecify;

    exports dev.pinwheel.etcd.spi.support;
    exports dev.pinwheel.etcd.support.internal to
            dev.pinwheel.etcd.core,
            dev.pinwheel.etcd.migrate,
            dev.pinwheel.etcd.recipes;
}
