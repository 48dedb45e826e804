package dev.pinwheel.etcd.tests.v3.writes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.examples.ExactlyOnceExample;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests exactly-once writes against the embedded cluster, on every transport. */
class ExactlyOnceTest {
    private static final Requests TRANSACTIONS = Requests.method("POST").withPath("/etcdserverpb.KV/Txn");

    @ParameterizedTest // K7
    @EachTransport
    void lostResponses_writesTakeEffectOnce(String transport) {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(3);
                EtcdClient client = V3Clients.builder()
                        .transport(transport)
                        .endpoints(etcd.endpoints())
                        .build()) {
            client.kv().put("stock/42", "10");
            Kv once = client.kv().exactlyOnce();
            for (int i = 0; i < 5; i++) {
                etcd.faults().next(1 + i).matching(TRANSACTIONS).inject(Fault.resetAfterApplying());
                once.put("other", "" + i);
                etcd.faults().next(1).matching(TRANSACTIONS).inject(Fault.resetAfterApplying());
                ExactlyOnceExample.sell(client);
            }
            assertThat(client.kv().get("stock/42").map(KeyValue::value)).contains("5");
            assertThat(client.kv().get("other").orElseThrow().version()).isEqualTo(5);
        }
    }
}
