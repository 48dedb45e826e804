package dev.pinwheel.etcd.embedded.golden.v3;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.SettableClock;
import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.grpc.TestCall;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Replays a recorded v3 scenario against a single-member cluster, and reports where the responses differ from the
 * recording.
 */
final class Player implements AutoCloseable {
    private static final Duration MAX_WAIT = Waits.LIMIT;
    private static final List<String> CODES = List.of(
            "OK",
            "CANCELLED",
            "UNKNOWN",
            "INVALID_ARGUMENT",
            "DEADLINE_EXCEEDED",
            "NOT_FOUND",
            "ALREADY_EXISTS",
            "PERMISSION_DENIED",
            "RESOURCE_EXHAUSTED",
            "FAILED_PRECONDITION",
            "ABORTED",
            "OUT_OF_RANGE",
            "UNIMPLEMENTED",
            "INTERNAL",
            "UNAVAILABLE",
            "DATA_LOSS",
            "UNAUTHENTICATED");

    private static final Duration TICK = Duration.ofMillis(100);

    private final Schema schema;
    private final EmbeddedEtcd etcd;
    private final SettableClock clock;
    private final String version;
    private final Expressions expressions;
    private final Map<String, Open> calls = new HashMap<>();

    Player(Schema schema, EmbeddedEtcd etcd, SettableClock clock, String version) throws IOException {
        this.schema = schema;
        this.etcd = etcd;
        this.clock = clock;
        this.version = version;
        Outcome start = new Player(schema, etcd, clock, version, new Expressions(0))
                .call("KV/Range", Map.of("key", "x"), Map.of(), Optional.empty());
        Message header = (Message) start.messages()
                .get(0)
                .getField(schema.method("KV/Range").getOutputType().findFieldByName("header"));
        this.expressions = new Expressions(Comparison.number(header, "revision"));
        expressions.capture("cluster", Comparison.number(header, "cluster_id"));
        expressions.capture("member", Comparison.number(header, "member_id"));
    }

    private Player(Schema schema, EmbeddedEtcd etcd, SettableClock clock, String version, Expressions expressions) {
        this.schema = schema;
        this.etcd = etcd;
        this.clock = clock;
        this.version = version;
        this.expressions = expressions;
    }

    /** A call that stays open across several steps. */
    private record Open(MethodDescriptor method, TestCall call) {}

    /** The messages and status that a step received. */
    private record Outcome(List<DynamicMessage> messages, Optional<GrpcStatus> status) {}

    /** Runs a step, and returns the differences between the actual and recorded responses. */
    List<String> play(Map<String, Object> step) throws IOException {
        Map<String, Object> wanted = map(step.getOrDefault("differs", Map.of()));
        wanted = wanted.containsKey(version) ? map(wanted.get(version)) : step;
        Optional<Outcome> outcome = carryOut(step, wanted);
        if (outcome.isEmpty()) {
            return List.of();
        }
        List<DynamicMessage> messages = outcome.get().messages();
        map(step.getOrDefault("capture", Map.of())).forEach((name, path) -> capture(name, (String) path, messages));
        Comparison comparison = new Comparison(expressions);
        compareStatus(
                map(wanted.getOrDefault("status", Map.of())), outcome.get().status(), comparison);
        if (step.containsKey("snapshot")) {
            return comparison.differences(); // Snapshots.read has already checked the messages.
        }
        List<Object> expected = wanted.containsKey("response")
                ? List.of(wanted.get("response"))
                : Expressions.unroll(wanted.getOrDefault("responses", List.of()));
        if (expected.size() != messages.size()) {
            comparison.add("expected " + expected.size() + " messages, got " + messages);
        }
        for (int i = 0; i < Math.min(expected.size(), messages.size()); i++) {
            comparison.compare(expected.get(i), messages.get(i), "response " + i);
        }
        return comparison.differences();
    }

    @Override
    public void close() throws IOException {
        for (Open open : calls.values()) {
            open.call().close();
        }
    }

    private Optional<Outcome> carryOut(Map<String, Object> step, Map<String, Object> wanted) throws IOException {
        Object request = step.getOrDefault("request", Map.of());
        Map<String, Object> metadata = map(step.getOrDefault("metadata", Map.of()));
        if (step.get("sleep") instanceof Long millis) {
            for (Duration passed = Duration.ZERO; passed.toMillis() < millis; passed = passed.plus(TICK)) {
                pass();
            }
            for (Open open : calls.values()) {
                open.call().awaitServer();
            }
            return Optional.empty();
        }
        if (step.get("open") instanceof String name) {
            open(name, (String) step.get("call"), metadata, Optional.ofNullable(step.get("request")));
            open(name).call().awaitServer();
            return Optional.empty();
        }
        if (step.get("call") instanceof String method) {
            // Apply the recorded timeout only if the call is expected to fail. On a slow machine, it could break a call
            // that should succeed.
            Optional<Long> timeout =
                    Optional.ofNullable((Long) step.get("timeout")).filter(_ -> wanted.containsKey("status"));
            Optional<Outcome> last = Optional.empty();
            for (long turn = 1; turn <= (Long) step.getOrDefault("repeat", 1L); turn++) {
                Object body = step.containsKey("repeat") ? Expressions.withTurn(request, turn) : request;
                last = Optional.of(call(method, body, metadata, timeout));
            }
            return last;
        }
        if (step.get("send") instanceof String name) {
            Open open = open(name);
            open.call()
                    .send(expressions
                            .message(request, open.method().getInputType())
                            .toByteArray());
            open.call().awaitServer();
            return Optional.empty();
        }
        if (step.get("finish") instanceof String name) {
            open(name).call().finish();
            open(name).call().awaitServer();
            return Optional.empty();
        }
        if (step.get("cancel") instanceof String name) {
            open(name).call().cancel();
            open(name).call().awaitServer();
            open(name).call().close();
            calls.remove(name);
            return Optional.empty();
        }
        if (step.get("end") instanceof String name) {
            return Optional.of(read(open(name), 1, Duration.ZERO, true));
        }
        if (step.get("snapshot") instanceof String name) {
            Optional<GrpcStatus> status =
                    Snapshots.read(open(name).method(), open(name).call());
            return Optional.of(new Outcome(List.of(), status));
        }
        List<Object> recorded = Expressions.unroll(wanted.getOrDefault("responses", List.of()));
        boolean untilSilence = step.get("ms") instanceof Long;
        long count = untilSilence ? recorded.size() : (Long) step.getOrDefault("count", 1L);
        Duration silence = Duration.ofMillis((Long) step.getOrDefault("ms", 0L));
        Outcome outcome = read(open((String) step.get("read")), count, silence, wanted.containsKey("status"));
        if (step.containsKey("anyOrder")) {
            List<DynamicMessage> sorted = new ArrayList<>(outcome.messages());
            sorted.sort(Comparator.comparingLong(message -> Comparison.number(message, "watch_id")));
            return Optional.of(new Outcome(sorted, outcome.status()));
        }
        return Optional.of(outcome);
    }

    private void open(String name, String method, Map<String, Object> metadata, Optional<Object> request)
            throws IOException {
        MethodDescriptor descriptor = schema.method(method);
        TestCall call = TestCall.open(server(), path(descriptor), resolved(metadata));
        calls.put(name, new Open(descriptor, call));
        if (request.isPresent()) {
            call.send(expressions
                    .message(request.get(), descriptor.getInputType())
                    .toByteArray());
        }
        if (!descriptor.isClientStreaming()) {
            call.finish();
        }
    }

    private Outcome call(String method, Object request, Map<String, Object> metadata, Optional<Long> timeout)
            throws IOException {
        MethodDescriptor descriptor = schema.method(method);
        Map<String, String> headers = resolved(metadata);
        timeout.ifPresent(millis -> headers.put("grpc-timeout", millis + "m"));
        try (TestCall call = TestCall.open(server(), path(descriptor), headers)) {
            call.send(expressions.message(request, descriptor.getInputType()).toByteArray());
            call.finish();
            return read(new Open(descriptor, call), 1, Duration.ZERO, true);
        }
    }

    /**
     * Reads {@code count} messages, and then keeps reading until nothing arrives for {@code silence}. If
     * {@code untilEnd} is set, reads until the call ends instead.
     */
    private Outcome read(Open open, long count, Duration silence, boolean untilEnd) throws IOException {
        List<DynamicMessage> messages = new ArrayList<>();
        while (true) {
            boolean isComplete = messages.size() >= count && !untilEnd;
            if (isComplete && silence.isZero()) {
                return new Outcome(messages, Optional.empty());
            }
            Optional<TestCall.Received> next = next(open.call(), isComplete ? silence : MAX_WAIT);
            if (next.isEmpty() || next.get().status().isPresent()) {
                return new Outcome(messages, next.flatMap(TestCall.Received::status));
            }
            messages.add(DynamicMessage.parseFrom(
                    open.method().getOutputType(), next.get().message().orElseThrow()));
        }
    }

    /**
     * Waits for the next message. Advances the server's clock only while the server is idle, so that the result doesn't
     * depend on the machine's speed.
     */
    private Optional<TestCall.Received> next(TestCall call, Duration limit) throws IOException {
        Optional<TestCall.Received> next = Optional.empty();
        for (Duration passed = Duration.ZERO;
                next.isEmpty() && passed.compareTo(limit) < 0;
                passed = passed.plus(TICK)) {
            next = call.next(TICK);
            if (next.isEmpty()) {
                call.awaitServer();
                next = call.next(Duration.ZERO);
            }
            if (next.isEmpty()) {
                pass();
            }
        }
        return next;
    }

    private void pass() {
        clock.advance(TICK);
        etcd.expireDue();
    }

    private URI server() {
        return etcd.endpoints().get(0);
    }

    private static void compareStatus(Map<String, Object> wanted, Optional<GrpcStatus> status, Comparison comparison) {
        GrpcStatus got = status.orElse(GrpcStatus.OK);
        boolean isLate = got.message().equals("context deadline exceeded");
        String code = isLate ? "DEADLINE_EXCEEDED" : CODES.get(got.code());
        Object message = wanted.getOrDefault("message", got.message());
        if (!code.equals(wanted.getOrDefault("code", "OK")) || !message.equals(got.message())) {
            comparison.add("expected status " + wanted + ", got " + got);
        }
    }

    private void capture(String name, String path, List<DynamicMessage> messages) {
        Object value = messages.get(0);
        for (String part : path.split("\\.", -1)) {
            if (value instanceof Message message && !part.matches("\\d+")) {
                value = message.getField(message.getDescriptorForType().findFieldByName(part));
            }
        }
        expressions.capture(name, value);
    }

    private Map<String, String> resolved(Map<String, Object> metadata) {
        Map<String, String> headers = new HashMap<>();
        metadata.forEach(
                (name, value) -> headers.put(name, expressions.bytes(value).toStringUtf8()));
        return headers;
    }

    private Open open(String name) {
        return Optional.ofNullable(calls.get(name)).orElseThrow();
    }

    private static String path(MethodDescriptor method) {
        return method.getService().getFullName() + "/" + method.getName();
    }

    static Map<String, Object> map(Object value) {
        Map<String, Object> map = new LinkedHashMap<>();
        ((Map<?, ?>) value).forEach((name, field) -> map.put((String) name, field));
        return map;
    }
}
