package dev.pinwheel.etcd.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;

/** Users' tests count on faults and journal entries, whatever probes a later client sends. */
class ProbesAndFaultsTest {

    @Test
    void countedFault_hitsTheFirstCall() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(3)) {
            cluster.faults().next(1).inject(Fault.resetAfterApplying());
            try (EtcdClient etcd = Timeouts.forSlowMachine(EtcdClient.builder())
                    .transport("jdk")
                    .endpoints(cluster.endpoints())
                    .build()) {
                assertThatThrownBy(() -> etcd.kv().put("k", "v"))
                        .isInstanceOfSatisfying(
                                EtcdException.class,
                                failed -> assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN));
            }

            assertThat(cluster.journal().entries())
                    .map(entry -> entry.request().path())
                    .containsExactly("/etcdserverpb.KV/Put");
        }
    }

    @Test
    void probe_getsOnlyLastingFaults_andIsNotInTheJournal() throws Exception {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            HttpClient http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            HttpRequest probe = HttpRequest.newBuilder(
                            cluster.endpoints().get(0).resolve("/version"))
                    .header("pinwheel-probe", "1")
                    .build();

            cluster.faults().next(1).inject(Fault.answer(500, ""));
            assertThat(http.send(probe, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
            cluster.faults().always().inject(Fault.answer(503, ""));
            assertThat(http.send(probe, BodyHandlers.discarding()).statusCode()).isEqualTo(503);

            assertThat(cluster.journal().entries()).isEmpty();
        }
    }
}
