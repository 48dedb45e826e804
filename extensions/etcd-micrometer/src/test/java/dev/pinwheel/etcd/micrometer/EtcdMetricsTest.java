package dev.pinwheel.etcd.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdMetricsTest {
    private static final String CALLS = "etcd.client.operation.duration";

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final EtcdMetrics metrics = new EtcdMetrics(meters);

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(3);

    @Test
    void calls_areCountedByOperationAndErrorType() {
        try (EtcdV2Client etcd = metrics.build(Clients.patient(EtcdV2Client.builder(), cluster))) {
            etcd.keys().set("/a", "1");
            etcd.keys().set("/b", "1");
            assertThatThrownBy(() -> etcd.keys().get("/c")).isInstanceOf(KeysException.class);
            assertThatThrownBy(() -> etcd.keys().set("/a", "3", SetOptions.prevValue("2")))
                    .isInstanceOf(KeysException.class);
        }

        assertThat(meters.get(CALLS).timers())
                .extracting(timer -> timer.getId().getTag("db.operation.name") + " "
                        + timer.getId().getTag("error.type") + " " + timer.count())
                .containsExactlyInAnyOrder("keys.set none 2", "keys.get NOT_FOUND 1", "keys.set COMPARE_FAILED 1");
    }

    @Test
    void locks_haveTheirOwnTimerAndGauges() {
        try (EtcdClient etcd = connect(metrics);
                Lock lock = etcd.locks().acquire("x")) {
            assertThat(etcd.locks().tryAcquire("x", Duration.ZERO)).isEmpty();
            CompletableFuture<Lock> waiting = etcd.async().locks().acquire("x");
            assertThat(gauge("etcd.client.locks", "state", "held")).isOne();
            assertThat(gauge("etcd.client.locks", "state", "waiting")).isOne();
            waiting.cancel(true);

            assertThat(meters.find(CALLS).timers()).isEmpty();
            // Wait for the timers, because another thread may record an acquisition's outcome.
            await().untilAsserted(() -> assertThat(
                            meters.get("etcd.client.lock.acquire").timers())
                    .extracting(timer -> timer.getId().getTag("outcome"))
                    .containsExactlyInAnyOrder("acquired", "timeout", "failed"));

            etcd.kv().delete(Delete.prefix("x/"));
            await().until(() -> meters.get("etcd.client.locks.lost").counter().count() == 1 && !lock.isHeld());
            assertThat(gauge("etcd.client.locks", "state", "held")).isZero();
        }
    }

    @Test
    void failedAttempts_areCountedForCurrentEndpoints() {
        try (EtcdClient etcd = connect(metrics)) {
            List<URI> endpoints = etcd.endpoints();
            cluster.member(endpoints.get(1)).becomeLeader();
            cluster.member(endpoints.get(0)).kill();
            etcd.kv().put("a", "1");

            await().until(() -> meters.get("etcd.client.failovers").counter().count() == 1);
            assertThat(meters.get("etcd.client.attempts.failed")
                            .tag("endpoint", endpoints.get(0).getAuthority())
                            .tag("server.address", endpoints.get(0).getHost())
                            .tag("server.port", "" + endpoints.get(0).getPort())
                            .counter()
                            .count())
                    .isOne();

            etcd.setEndpoints(endpoints.get(1).toString());
            await().until(() ->
                    meters.get("etcd.client.attempts.failed").counters().size() == 1);
        }
    }

    @Test
    void gauges_ofAClosedClient_areTakenOverByTheNext() {
        connect(metrics).close();
        assertThat(gauge("etcd.client.available")).isNaN();

        try (EtcdClient next = connect(metrics);
                EtcdClient other = connect(metrics.withClientName("other"))) {
            other.setEndpoints(next.endpoints().get(0).toString());

            assertThat(gauge("etcd.client.endpoints", "state", "good", "client", "etcd"))
                    .isEqualTo(3);
            assertThat(gauge("etcd.client.endpoints", "state", "good", "client", "other"))
                    .isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secondOpenClient_getsItsOwnMeters(boolean bindsSeparately) {
        try (EtcdClient first = connect(metrics);
                EtcdClient second = bindsSeparately ? configureAndBind() : connect(metrics)) {
            second.setEndpoints(first.endpoints().get(0).toString());
            second.kv().put("a", "1");

            assertThat(gauge("etcd.client.endpoints", "state", "good", "client", "etcd"))
                    .isEqualTo(3);
            assertThat(gauge("etcd.client.endpoints", "state", "good", "client", "etcd-2"))
                    .isOne();
            assertThat(meters.get(CALLS).timer().getId().getTag("client")).isEqualTo("etcd-2");
        }
    }

    private EtcdClient configureAndBind() {
        EtcdClient.Builder builder = Clients.patient(EtcdClient.builder(), cluster);
        metrics.configure(builder);
        EtcdClient client = builder.build();
        metrics.bind(client);
        return client;
    }

    @Test
    void closedClientWithHistogramGauges_freesItsName() {
        try (EtcdClient first = connect(metrics)) {
            first.kv().put("a", "1");
        }

        connect(metrics).close();

        assertThat(meters.find("etcd.client.available").gauges()).hasSize(1);
    }

    @Test
    void closedClientInARegistryThatRecordsNothing_freesItsName() {
        MeterRegistry empty = new CompositeMeterRegistry();

        connect(new EtcdMetrics(empty)).close();
        connect(new EtcdMetrics(empty)).close();

        assertThat(empty.find("etcd.client.available").gauges()).hasSize(1);
    }

    @Test
    void sqlTimer_coexistsWithTheCallTimerInPrometheus() {
        PrometheusMeterRegistry prometheus =
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();
        prometheus
                .timer("db.client.operation.duration", "db.system.name", "postgresql")
                .record(Duration.ofMillis(1));

        try (EtcdClient etcd = connect(new EtcdMetrics(prometheus))) {
            etcd.kv().put("a", "1");
        }

        assertThat(prometheus.scrape()).contains("db_system_name=\"postgresql\"", "db_system_name=\"etcd\"");
    }

    @Test
    void failedListenerAndEndedMirror_areCounted() {
        try (EtcdClient etcd = connect(metrics);
                Mirror mirror = etcd.kv().mirror(KeyRange.key("a"))) {
            mirror.onChange(entries -> assertThat(entries).isEmpty());
            etcd.kv().put("a", "1");
            await().until(() ->
                    meters.get("etcd.client.callbacks.failed").counter().count() == 1);
            assertThat(meters.get("etcd.client.mirrors.ended").counter().count())
                    .isZero();

            cluster.faults()
                    .always()
                    .matching(Requests.path("/etcdserverpb.KV/Range"))
                    .inject(Fault.status(7, "etcdserver: permission denied"));
            assertThatThrownBy(() -> mirror.await(new WatchPosition(ApiVersion.V3, "", 1000)))
                    .isInstanceOf(RefusedException.class);
            await().until(() ->
                    meters.get("etcd.client.mirrors.ended").counter().count() == 1);
        }
    }

    @Test
    void convention_renamesTheTimerOfCalls() {
        EtcdObservationConvention renamed = new EtcdObservationConvention() {
            @Override
            public String getName() {
                return "etcd.calls";
            }
        };
        try (EtcdClient etcd = connect(metrics.withConvention(renamed))) {
            etcd.kv().put("a", "1");
        }

        assertThat(meters.get("etcd.calls").timer().count()).isOne();
    }

    @Test
    void blankClientName_isRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> metrics.withClientName(" "));
    }

    private EtcdClient connect(EtcdMetrics with) {
        return with.build(Clients.patient(EtcdClient.builder(), cluster));
    }

    private double gauge(String name, String... tags) {
        return meters.get(name).tags(tags).gauge().value();
    }
}
