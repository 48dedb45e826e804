package dev.pinwheel.etcd.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.micrometer.EtcdCallContext;
import dev.pinwheel.etcd.micrometer.EtcdMetrics;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Lock;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Collects the names that dashboards and alerts depend on: those of meters and spans, with their tags. */
final class CurrentTelemetry implements ObservationHandler<EtcdCallContext> {
    private static final Set<String> OF_THIS_RUN =
            Set.of("endpoint", "server.address", "server.port", "etcd.attempts.failed", "etcd.call");

    private final Set<String> names = new ConcurrentSkipListSet<>();

    private CurrentTelemetry() {}

    /** Returns a line for each meter, span, tag and alert. */
    static Set<String> collect() throws IOException {
        CurrentTelemetry telemetry = new CurrentTelemetry();
        MeterRegistry meters = new SimpleMeterRegistry();
        makeCalls(new EtcdMetrics(meters), meters);
        meters.getMeters().stream()
                .filter(meter -> meter.getId().syntheticAssociation() == null)
                .forEach(telemetry::addMeter);

        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(telemetry);
        MeterRegistry unrecorded = new SimpleMeterRegistry();
        makeCalls(new EtcdMetrics(unrecorded).withObservations(observations).withKeysInSpans(), unrecorded);

        telemetry.addFromFile("prometheus-alerts.yml", "- (alert: \\w+)");
        telemetry.addFromFile("grafana-dashboard.json", "(?m)^  (\"uid\": \"[^\"]+\")");
        return telemetry.names;
    }

    /** Makes calls with each kind of result. */
    private static void makeCalls(EtcdMetrics metrics, MeterRegistry meters) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = metrics.build(builder(cluster))) {
            etcd.kv().put("a", "1");
            assertThatThrownBy(() -> etcd.kv().put(Put.of("a", "1").withLease(1)))
                    .isInstanceOf(RefusedException.class);
            try (Lock lock = etcd.locks().acquire("x")) {
                assertThat(etcd.locks().tryAcquire("x", Duration.ZERO)).isEmpty();
                etcd.async().locks().acquire("x").cancel(true);
                assertThat(lock.isHeld()).isTrue();
            }
        }
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            cluster.members().get(0).kill();
            EtcdClient.Builder builder = builder(cluster);
            metrics.configure(builder);
            try (EtcdClient etcd = builder.build()) {
                assertThatThrownBy(() -> etcd.kv().get("a")).isInstanceOf(ClusterException.class);
                await("a listener counts the failed attempt")
                        .pollInterval(Duration.ofMillis(10))
                        .atMost(Timeouts.LONG)
                        .until(() -> meters.find("etcd.client.attempts.failed").counter() != null);
            }
        }
    }

    private static EtcdClient.Builder builder(EmbeddedEtcd cluster) {
        return Timeouts.forSlowMachine(EtcdClient.builder()).transport("jdk").endpoints(cluster.endpoints());
    }

    private void addMeter(Meter meter) {
        Meter.Id id = meter.getId();
        String name = "meter " + id.getName();
        names.add(name + " is a " + id.getType() + (id.getBaseUnit() == null ? "" : " in " + id.getBaseUnit()));
        id.getTags().forEach(tag -> addTag(name, tag.getKey(), tag.getValue()));
        if (meter instanceof Timer timer) {
            for (CountAtBucket bucket : timer.takeSnapshot().histogramCounts()) {
                names.add(name + " has a bucket at " + (long) bucket.bucket(TimeUnit.MILLISECONDS) + " ms");
            }
        }
    }

    @Override
    public boolean supportsContext(Observation.Context context) {
        return context instanceof EtcdCallContext;
    }

    @Override
    public void onStop(EtcdCallContext context) {
        String name = "span " + context.getContextualName();
        names.add(name + " is a " + context.getKind() + " of " + context.getRemoteServiceName());
        names.add(name + " is timed as " + context.getName());
        context.getAllKeyValues().forEach(tag -> addTag(name, tag.getKey(), tag.getValue()));
    }

    private void addTag(String owner, String key, String value) {
        names.add(owner + " has " + key + (OF_THIS_RUN.contains(key) ? "" : "=" + value));
    }

    private void addFromFile(String name, String pattern) throws IOException {
        String path = "META-INF/pinwheel/" + name;
        try (InputStream file = requireNonNull(EtcdMetrics.class.getResourceAsStream("/" + path), path)) {
            Pattern.compile(pattern)
                    .matcher(new String(file.readAllBytes(), UTF_8))
                    .results()
                    .forEach(found -> names.add(path + " has " + found.group(1)));
        }
    }
}
