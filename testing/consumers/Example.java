package example;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;

/** Writes and reads a key with the v3 API, and then with the v2 API. */
public final class Example {
    private Example() {}

    public static void main(String[] args) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            String endpoint = cluster.endpoints().get(0).toString();
            try (EtcdClient etcd = EtcdClient.connect(endpoint)) {
                etcd.kv().put("greeting", "hello");
                System.out.println("v3: " + etcd.kv().get("greeting").orElseThrow().value());
            }
            if (Boolean.getBoolean("v3.only")) {
                return;
            }
            try (EtcdV2Client etcd = EtcdV2Client.builder().endpoints(endpoint).build()) {
                etcd.keys().set("/greeting", "hello");
                System.out.println("v2: " + etcd.keys().get("/greeting").node().value());
            }
        }
    }
}
