package dev.pinwheel.etcd.embedded.golden;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.SettableClock;
import dev.pinwheel.etcd.embedded.Waits;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Replays a recorded v2 scenario against a cluster, and reports where the responses differ from the recording. */
final class Player implements AutoCloseable {
    private static final long TICK_MILLIS = 100;
    private static final Duration MAX_WAIT = Waits.LIMIT;
    private static final List<String> EXTRA_HEADERS =
            List.of("Location", "Allow", "X-Etcd-Cluster-Id", "X-Raft-Index", "X-Raft-Term");

    private final EmbeddedEtcd etcd;
    private final SettableClock clock;
    private final URI endpoint;
    private final Map<String, OpenResponse> watches = new HashMap<>();
    private ScenarioVariables variables = new ScenarioVariables(0);

    Player(EmbeddedEtcd etcd, SettableClock clock) {
        this.etcd = etcd;
        this.clock = clock;
        this.endpoint = etcd.endpoints().get(0);
    }

    /** An actual response, with the same field names as the recordings. */
    private record Seen(Map<String, Object> answer) {}

    /** Creates and deletes a user up front, because a cluster's first auth change consumes extra indexes. */
    void prime() throws IOException {
        Map<String, Object> user = Map.of("user", "primer", "password", "x");
        exchange(Message.of(Map.of("method", "PUT", "path", "/v2/auth/users/primer", "json", user), variables));
        exchange(Message.of(Map.of("method", "DELETE", "path", "/v2/auth/users/primer"), variables));
    }

    void begin() throws IOException {
        variables = new ScenarioVariables(index());
    }

    private long index() throws IOException {
        Map<String, Object> root = exchange(Message.of(Map.of("method", "GET", "path", "/v2/keys/"), variables));
        return (Long) Paths.walk(root, "headers.X-Etcd-Index");
    }

    /** Runs a step, and returns the differences between the actual and recorded responses. */
    List<String> play(Map<String, Object> step) throws IOException, InterruptedException {
        Optional<Seen> seen = run(step);
        if (seen.isEmpty()) {
            return List.of();
        }
        Map<String, Object> want = map(step.get("response"));
        Object before = step.get("deltaOf") instanceof String name ? variables.captured(name) : Map.of();
        Comparison comparison = new Comparison(variables, optional(step), before);
        Map<String, Object> got = seen.get().answer();
        for (String part : List.of("status", "headers", "extraHeaders", "body")) {
            if (want.get(part) != null) {
                comparison.compare(want.get(part), got.getOrDefault(part, Map.of()), part.equals("body") ? "" : part);
            }
        }
        return comparison.differences();
    }

    @Override
    public void close() throws IOException {
        for (OpenResponse watch : watches.values()) {
            watch.close();
        }
    }

    private Optional<Seen> run(Map<String, Object> step) throws IOException, InterruptedException {
        if (step.get("sleepMs") instanceof Long millis) {
            pass(millis);
            return Optional.empty();
        }
        if (step.get("close") instanceof String name) {
            watch(name).close();
            return Optional.empty();
        }
        if (step.get("idle") instanceof String name) {
            boolean isSilent =
                    OpenResponse.NONE.equals(map(step.get("response")).get("body"));
            return body(watch(name).next(isSilent ? Duration.ofMillis((Long) step.get("ms")) : MAX_WAIT));
        }
        if (step.get("end") instanceof String name) {
            return body(watch(name).next(MAX_WAIT));
        }
        if (step.get("read") instanceof String name) {
            passUntilExpired((List<?>) map(step.get("response")).get("body"));
            return body(lines(watch(name), (Long) step.getOrDefault("events", 1L), MAX_WAIT));
        }
        if (step.get("drain") instanceof String name) {
            int recorded = ((List<?>) map(step.get("response")).get("body")).size();
            List<Object> lines = lines(watch(name), recorded, MAX_WAIT);
            if (lines.stream().noneMatch(OpenResponse::isLast)) {
                lines.addAll(lines(watch(name), Long.MAX_VALUE, Duration.ofMillis((Long) step.get("ms"))));
            }
            lines.remove(OpenResponse.NONE);
            return body(lines);
        }
        if (step.get("open") instanceof String name) {
            return Optional.of(open(name, Message.of(map(step.get("request")), variables)));
        }
        return Optional.of(request(step));
    }

    // Advances the server's clock without sleeping, and expires keys after each tick.
    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += TICK_MILLIS) {
            clock.advance(Duration.ofMillis(TICK_MILLIS));
            etcd.expireDue();
        }
    }

    /** Advances the clock until every expire event in the given list has happened. */
    private void passUntilExpired(List<?> events) throws IOException {
        for (Object event : events) {
            if ("expire".equals(map(event).get("action"))) {
                long expired = variables.index(Paths.walk(event, "node.modifiedIndex.$index"));
                for (long passed = 0; index() < expired && passed < MAX_WAIT.toMillis(); passed += TICK_MILLIS) {
                    pass(TICK_MILLIS);
                }
            }
        }
    }

    private Seen open(String name, Message message) throws IOException {
        Wire wire = new Wire(endpoint);
        wire.send(message);
        Wire.Head head = wire.readHead();
        watches.put(name, new OpenResponse(wire));
        return new Seen(observe(head));
    }

    private Seen request(Map<String, Object> step) throws IOException {
        Map<String, Object> answer = Map.of();
        for (long turn = 1; turn <= (Long) step.getOrDefault("repeat", 1L); turn++) {
            variables.capture("i", turn);
            answer = exchange(Message.of(map(step.get("request")), variables));
        }
        for (Map.Entry<String, Object> capture :
                map(step.getOrDefault("capture", Map.of())).entrySet()) {
            Object body = Optional.ofNullable(answer.get("body")).orElseThrow();
            variables.capture(capture.getKey(), Paths.walk(body, (String) capture.getValue()));
        }
        return new Seen(answer);
    }

    private Map<String, Object> exchange(Message message) throws IOException {
        try (Wire wire = new Wire(endpoint)) {
            wire.send(message);
            Wire.Head head = wire.readHead();
            Map<String, Object> answer = observe(head);
            String body = new String(wire.readBody(message, head), StandardCharsets.UTF_8);
            boolean json =
                    body.stripLeading().startsWith("{") || body.stripLeading().startsWith("[");
            answer.put("body", json ? JsonValues.parse(body) : body);
            return answer;
        }
    }

    private static Map<String, Object> observe(Wire.Head head) {
        Map<String, Object> headers = new LinkedHashMap<>();
        if (head.has("X-Etcd-Index")) {
            headers.put("X-Etcd-Index", Long.parseLong(head.header("X-Etcd-Index")));
        }
        if (head.has("Content-Type")) {
            headers.put("Content-Type", head.header("Content-Type"));
        }
        Map<String, Object> extra = new LinkedHashMap<>();
        EXTRA_HEADERS.stream().filter(head::has).forEach(name -> extra.put(name, head.header(name)));
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("status", (long) head.status());
        answer.put("headers", headers);
        answer.put("extraHeaders", extra);
        return answer;
    }

    private static List<Object> lines(OpenResponse watch, long most, Duration longest) throws InterruptedException {
        List<Object> lines = new ArrayList<>();
        Object line = Map.of();
        while (lines.size() < most && !OpenResponse.isLast(line)) {
            line = watch.next(longest);
            lines.add(line);
        }
        return lines;
    }

    private OpenResponse watch(String name) {
        return Optional.ofNullable(watches.get(name)).orElseThrow();
    }

    private static Optional<Seen> body(Object body) {
        return Optional.of(new Seen(Map.of("body", body)));
    }

    private static Set<String> optional(Map<String, Object> step) {
        Set<String> fields = new HashSet<>();
        ((List<?>) step.getOrDefault("optional", List.of())).forEach(field -> fields.add((String) field));
        return fields;
    }

    static Map<String, Object> map(Object value) {
        Map<String, Object> map = new LinkedHashMap<>();
        ((Map<?, ?>) value).forEach((name, field) -> map.put((String) name, field));
        return map;
    }
}
