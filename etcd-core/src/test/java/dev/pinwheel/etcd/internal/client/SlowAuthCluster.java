package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;

import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.runtime.Durations;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A fake v2 cluster that simulates the cost of password hashing in {@link VirtualTime}. Each member hashes one
 * request's password at a time, even if the client has abandoned the request. The store's index is always 7.
 */
public final class SlowAuthCluster {
    private static final Duration HASH_TIME = Duration.ofMillis(70);

    public enum State {
        HEALTHY,
        /** The member refuses connections. */
        DOWN,
        /** The member receives each request and then resets the connection. */
        RESETTING,
        /** The member never responds. */
        STOPPED,
        /** Only health probes get a response. This mimics a proxy that buffers a long poll's response headers. */
        WITHHOLDING,
        /** The member has lost quorum, and responds only to liveness probes ({@code /version}). */
        CUT_OFF
    }

    /** A request for a key, and when it was sent. */
    public record Sent(String host, String key, long millis) {}

    private final ScriptedTransport transport = new ScriptedTransport().onAny(this::react);
    private final Map<String, State> states = new HashMap<>();
    private final Map<String, Duration> busyUntil = new HashMap<>();
    private final List<Sent> sent = new ArrayList<>();
    private int probes;

    /** Returns a builder for a client that tries the hosts in order, with the default timeouts and probes. */
    public EtcdV2Client.Builder builder(String... hosts) {
        return new V2ClientBuilder(transport.runtime())
                .transport(transport)
                .endpoints(Stream.of(hosts).map(host -> "http://" + host).toArray(String[]::new))
                .keepEndpointOrder()
                .random(new Random(1));
    }

    /** Sets how members react to later requests. */
    public void set(State state, String... hosts) {
        Stream.of(hosts).forEach(host -> states.put(host, state));
    }

    /** Returns all {@code /v2/keys} requests sent so far. */
    public List<Sent> sent() {
        transport.settle();
        return List.copyOf(sent);
    }

    /** Returns the times at which a host received {@code /v2/keys} requests, in milliseconds. */
    public List<Long> millisAt(String host) {
        return sent().stream()
                .filter(request -> request.host().equals(host))
                .map(Sent::millis)
                .toList();
    }

    /** Returns how many health probes the members have received. Any request outside {@code /v2/keys} is a probe. */
    public int probes() {
        transport.settle();
        return probes;
    }

    private Reaction react(HttpRequest request) {
        String host = request.uri().getHost();
        String path = request.uri().getPath();
        boolean isProbe = !path.startsWith("/v2/keys");
        if (isProbe) {
            probes++;
        } else {
            sent.add(new Sent(
                    host, path.substring("/v2/keys".length()), elapsed().toMillis()));
        }
        Reaction toProbe = text(200, "application/json", "{\"health\":\"true\"}");
        return switch (states.getOrDefault(host, State.HEALTHY)) {
            case HEALTHY -> isProbe ? toProbe : afterHash(request, answer(request));
            case DOWN -> refuse();
            case RESETTING -> reset();
            case STOPPED -> silence();
            case WITHHOLDING -> isProbe ? toProbe : silence();
            case CUT_OFF -> path.equals("/version") ? toProbe : silence();
        };
    }

    private static Reaction answer(HttpRequest request) {
        if (String.valueOf(request.uri().getQuery()).contains("wait=true")) {
            Headers head = Headers.of("X-Etcd-Index", "7", "Transfer-Encoding", "chunked");
            return new Reaction.Drip(head, List.of(), Duration.ZERO, false);
        }
        return bar(request.method().equals("GET") ? "get" : "set");
    }

    private Reaction afterHash(HttpRequest request, Reaction answer) {
        if (request.headers().first("Authorization").isEmpty()) {
            return answer;
        }
        String host = request.uri().getHost();
        Duration done = Durations.max(elapsed(), busyUntil.getOrDefault(host, Duration.ZERO))
                .plus(HASH_TIME);
        busyUntil.put(host, done);
        return new Reaction.Late(done.minus(elapsed()), answer);
    }
}
