package dev.pinwheel.etcd.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.GlobalObservationConvention;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.micrometer.tracing.propagation.Propagator;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client's spans, as exported by the OpenTelemetry SDK. */
class TracesTest {
    private final InMemorySpanExporter spans = InMemorySpanExporter.create();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final ObservationRegistry observations = ObservationRegistry.create();
    private final EtcdMetrics metrics = new EtcdMetrics(meters).withObservations(observations);

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(3);

    @AutoClose
    private final SdkTracerProvider sdk = SdkTracerProvider.builder()
            .addSpanProcessor(SimpleSpanProcessor.create(spans))
            .build();

    @BeforeEach
    void addHandlers() {
        OtelTracer tracer = new OtelTracer(sdk.get("test"), new OtelCurrentTraceContext(), _ -> {});
        observations
                .observationConfig()
                .observationHandler(new FirstMatchingCompositeObservationHandler(
                        new PropagatingSenderTracingObservationHandler<>(tracer, Propagator.NOOP),
                        new DefaultTracingObservationHandler(tracer)))
                .observationHandler(
                        DefaultMeterObservationHandler.builder(meters).build());
    }

    /** Runs the tracing example from docs/production/operations.md. */
    @Test
    void observerOfTheGuide_tracesWithoutMicrometer() {
        Tracer tracer = sdk.get("test");
        String endpoint = cluster.endpoints().get(0).toString();
        CallObserver tracing = call -> {
            Span span = tracer.spanBuilder(call.operation())
                    .setSpanKind(SpanKind.CLIENT)
                    .startSpan();
            span.setAttribute("db.system.name", "etcd");
            return result -> {
                result.failure().ifPresent(_ -> span.setStatus(StatusCode.ERROR));
                span.end();
            };
        };
        EtcdClient client =
                EtcdClient.builder().endpoints(endpoint).observer(tracing).build();

        Span parent = tracer.spanBuilder("checkout").startSpan();
        try (EtcdClient etcd = client) {
            Context.current()
                    .with(parent)
                    .wrap(() -> {
                        etcd.async().kv().put("a", "1").join();
                        assertThatThrownBy(() -> etcd.kv().put(Put.of("b", "1").keepLease()))
                                .isInstanceOf(EtcdException.class);
                    })
                    .run();
        }

        assertThat(spans.getFinishedSpanItems())
                .allMatch(span -> span.getParentSpanContext().equals(parent.getSpanContext()))
                .map(span -> span.getName() + " " + span.getStatus().getStatusCode())
                .containsExactly("KV/Put UNSET", "KV/Put ERROR");
    }

    @Test
    void errorType_isOnlyOnFailedSpans_butOnAllTimers() {
        try (EtcdClient etcd = connect(metrics)) {
            etcd.kv().get("a");
            assertThatThrownBy(() -> etcd.kv().put(Put.of("a", "1").keepLease()))
                    .isInstanceOf(EtcdException.class);
        }

        AttributeKey<String> errorType = AttributeKey.stringKey("error.type");
        assertThat(span("KV/Range").getAttributes().asMap()).doesNotContainKey(errorType);
        assertThat(span("KV/Put").getAttributes().asMap()).containsKey(errorType);
        assertThat(meters.find("etcd.client.operation.duration")
                        .tag("error.type", "none")
                        .timers())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void globalConvention_appliesUnlessAConventionWasGiven(boolean isGiven) {
        observations.observationConfig().observationConvention(new GlobalObservationConvention<EtcdCallContext>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof EtcdCallContext;
            }

            @Override
            public String getName() {
                return "shop.etcd";
            }
        });
        try (EtcdClient etcd =
                connect(isGiven ? metrics.withConvention(new EtcdObservationConvention() {}) : metrics)) {
            etcd.kv().put("a", "1");
            etcd.locks().acquire("x").close();
        }

        assertThat(meters.getMeters())
                .filteredOn(Timer.class::isInstance)
                .map(timer -> timer.getId().getName() + " " + timer.getId().getTag("outcome"))
                .containsOnly(
                        isGiven ? "etcd.client.operation.duration null" : "shop.etcd null",
                        "etcd.client.lock.acquire acquired");
    }

    @Test
    void globalConventionWithoutAName_keepsTheDefaultTimer() {
        GlobalObservationConvention<Observation.Context> nameless = _ -> true;
        observations.observationConfig().observationConvention(nameless);

        try (EtcdClient etcd = connect(metrics)) {
            etcd.kv().put("a", "1");
        }

        assertThat(meters.get("etcd.client.operation.duration").timer().count()).isOne();
    }

    @Test
    void blockingCallAndFuture_areChildrenOfTheCurrentSpan() {
        try (EtcdClient etcd = connect(metrics)) {
            Observation.createNotStarted("checkout", observations)
                    .observe(() -> {
                        etcd.kv().put("a", "1");
                        return etcd.async().kv().get("a");
                    })
                    .join();

            URI endpoint = etcd.endpoints().get(0);
            assertThat(spans.getFinishedSpanItems()).hasSize(3);
            assertThat(List.of(span("KV/Put"), span("KV/Range"))).allSatisfy(call -> {
                assertThat(call.getParentSpanContext())
                        .isEqualTo(span("checkout").getSpanContext());
                assertThat(call.getKind()).isEqualTo(SpanKind.CLIENT);
                assertThat(attribute(call, "db.system.name")).isEqualTo("etcd");
                assertThat(attribute(call, "server.address")).isEqualTo(endpoint.getHost());
                assertThat(attribute(call, "server.port")).isEqualTo("" + endpoint.getPort());
            });
        }
    }

    @Test
    void failover_isOneSpanThatNamesTheFailedEndpoint() {
        try (EtcdClient etcd = connect(metrics)) {
            URI first = etcd.endpoints().get(0);
            cluster.member(etcd.endpoints().get(1)).becomeLeader();
            cluster.member(first).kill();

            etcd.kv().put("a", "1");

            assertThat(attribute(span("KV/Put"), "etcd.attempts.failed"))
                    .matches("\\Q" + first + "\\E: [A-Za-z]+( [A-Z_]+)?");
            assertThat(span("KV/Put").getStatus().getStatusCode()).isNotEqualTo(StatusCode.ERROR);
            assertThat(meters.get("etcd.client.operation.duration").timers())
                    .singleElement()
                    .matches(timer -> timer.count() == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusal_showsItsKeyOnlyOnRequest(boolean hasKeys) {
        try (EtcdClient etcd = connect(hasKeys ? metrics.withKeysInSpans() : metrics)) {
            assertThatThrownBy(
                            () -> etcd.kv().put(Put.of("customer-7", "secret").withLease(1)))
                    .hasMessageContaining("customer-7");

            SpanData span = span("KV/Put");
            assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
            assertThat(attribute(span, "error.type")).isEqualTo("LEASE_NOT_FOUND");
            assertThat(attribute(span, "etcd.call").contains("customer-7")).isEqualTo(hasKeys);
            assertThat(span.toString().contains("customer-7")).isEqualTo(hasKeys);
            assertThat(span.toString()).doesNotContain("secret");
        }
    }

    @Test
    void failedV2Compare_withKeysInSpans_showsNoValue() {
        try (EtcdV2Client etcd = metrics.withKeysInSpans().build(Clients.patient(EtcdV2Client.builder(), cluster))) {
            etcd.keys().set("/db", "stored-secret");
            spans.reset();
            SetOptions ifUnchanged = SetOptions.prevValue("expected-secret");

            assertThatThrownBy(() -> etcd.keys().set("/db", "new-secret", ifUnchanged))
                    .hasMessageContaining("Compare failed");
            assertThatThrownBy(etcd.async().keys().set("/db", "new-secret", ifUnchanged)::join)
                    .hasMessageContaining("Compare failed");

            assertThat(spans.getFinishedSpanItems())
                    .hasSize(2)
                    .allSatisfy(span -> assertThat(span.toString())
                            .contains("/db", "Compare failed")
                            .doesNotContain("secret"));
        }
    }

    @Test
    void predicate_leavesOutCalls() {
        observations
                .observationConfig()
                .observationPredicate((_, context) -> context instanceof EtcdCallContext etcd
                        && etcd.call().operation().equals("KV/Put"));
        try (EtcdClient etcd = connect(metrics)) {
            etcd.kv().put("a", "1");
            etcd.kv().delete("a");
        }

        assertThat(spans.getFinishedSpanItems()).extracting(SpanData::getName).containsExactly("KV/Put");
    }

    private EtcdClient connect(EtcdMetrics with) {
        return with.build(Clients.patient(EtcdClient.builder(), cluster));
    }

    private SpanData span(String name) {
        List<SpanData> found = spans.getFinishedSpanItems().stream()
                .filter(span -> span.getName().equals(name))
                .toList();
        assertThat(found).as("%s in %s", name, spans.getFinishedSpanItems()).hasSize(1);
        return found.get(0);
    }

    private static String attribute(SpanData span, String name) {
        return String.valueOf(span.getAttributes().get(AttributeKey.stringKey(name)));
    }
}
