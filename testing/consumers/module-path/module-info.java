module example {
    requires dev.pinwheel.etcd.api;
    requires dev.pinwheel.etcd.embedded;
}
