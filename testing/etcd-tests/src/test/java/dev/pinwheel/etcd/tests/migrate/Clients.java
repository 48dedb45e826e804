package dev.pinwheel.etcd.tests.migrate;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;

/** Creates clients with timeouts that are long enough to migrate a large tree on a busy machine. */
final class Clients {
    private Clients() {}

    static EtcdV2Client v2(RealEtcd etcd) {
        return patient(EtcdV2Client.builder()).endpoints(etcd.endpoints()).build();
    }

    static EtcdClient v3(RealEtcd etcd) {
        return patient(EtcdClient.builder()).endpoints(etcd.endpoints()).build();
    }

    static <B extends ClientBuilder<B, ?>> B patient(B builder) {
        return Timeouts.lengthen(builder).transport("apache");
    }
}
