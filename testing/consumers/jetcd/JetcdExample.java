package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;

/** Writes a key with jetcd and reads it with Pinwheel, to check that both clients work in one application. */
public final class JetcdExample {
    private JetcdExample() {}

    public static void main(String[] args) throws Exception {
        Example.main(args);
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                Client jetcd = Client.builder().endpoints(cluster.endpoints()).build();
                EtcdClient etcd = EtcdClient.builder().endpoints(cluster.endpoints()).build()) {
            jetcd.getKVClient()
                    .put(ByteSequence.from("greeting", UTF_8), ByteSequence.from("hello from jetcd", UTF_8))
                    .get();
            System.out.println(etcd.kv().get("greeting").orElseThrow().value());
        }
    }
}
