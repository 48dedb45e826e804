package dev.pinwheel.etcd.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.wire.FakeAnswers;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three members and a load balancer that serve both APIs in virtual time. They store nothing, but record which keys and
 * leases they were asked about.
 */
final class FakeCluster {
    static final int MEMBERS = 3;
    private static final int LEASE_SECONDS = 6;
    private static final Headers GRPC = Headers.of("Content-Type", "application/grpc");

    enum State {
        UP,
        SLOW,
        HUNG,
        DOWN
    }

    private final String token;
    private final long id;
    private final List<URI> endpoints;
    private final Map<URI, State> states = new HashMap<>();
    private final List<String> received = new ArrayList<>();
    private int leader;
    private boolean needsLogin;

    FakeCluster(String name, long id) {
        this.token = "token-of-" + name;
        this.id = id;
        this.endpoints = IntStream.rangeClosed(0, MEMBERS)
                .mapToObj(i -> URI.create("http://" + name + (i == MEMBERS ? "" : i) + ".test:2379"))
                .toList();
        setAll(State.UP);
    }

    /** Returns the members' endpoints, followed by the load balancer's. */
    List<URI> endpoints() {
        return endpoints;
    }

    List<URI> members() {
        return endpoints.subList(0, MEMBERS);
    }

    void set(int endpoint, State state) {
        states.put(endpoints.get(endpoint), state);
    }

    void setAll(State state) {
        endpoints.forEach(endpoint -> states.put(endpoint, state));
    }

    /** Makes unary v3 calls require a token from this cluster. */
    void requireLogin() {
        needsLogin = true;
    }

    void elect(int member) {
        leader = member;
    }

    /** Returns whether the client has tried to send a request with all these parts, such as "watch" and a key. */
    boolean hasReceived(String... parts) {
        return received.stream().anyMatch(request -> Arrays.stream(parts).allMatch(request::contains));
    }

    /** Serves the exchange if it is for one of this cluster's endpoints. */
    void serve(HttpRequest request, SerialExchange exchange, Timer timer) {
        endpoints.stream()
                .filter(endpoint -> endpoint.getHost().equals(request.uri().getHost()))
                .forEach(endpoint -> new ServerCall(endpoint, request, exchange, timer).start());
    }

    private final class ServerCall implements SerialExchange.Stack {
        private final URI endpoint;
        private final HttpRequest request;
        private final SerialExchange exchange;
        private final Timer timer;
        private final FakeAnswers answers;
        private final Duration latency;
        private boolean hasHeaders;

        ServerCall(URI endpoint, HttpRequest request, SerialExchange exchange, Timer timer) {
            this.endpoint = endpoint;
            this.request = request;
            this.exchange = exchange;
            this.timer = timer;
            this.answers = new FakeAnswers(id, endpoints.indexOf(endpoint) % MEMBERS + 1);
            this.latency = Duration.ofMillis(states.get(endpoint) == State.SLOW ? 200 : 2);
        }

        void start() {
            exchange.attach(this);
            if (!request.uri().getPath().startsWith("/etcdserverpb")) {
                serveV2();
            } else if (hasInvalidToken()) {
                rejectToken();
            } else if (!request.hasOpenBody()) {
                send(request.body().orElseThrow(), true);
            }
        }

        private boolean hasInvalidToken() {
            boolean isCall = !request.hasOpenBody() && !FakeMember.is(request, "Authenticate");
            return isCall
                    && needsLogin
                    && !request.headers().first("token").orElse("").equals(token);
        }

        private void rejectToken() {
            received.add("call " + new String(request.body().orElseThrow(), ISO_8859_1));
            Headers headers = request.headers().first("token").isPresent()
                    ? GRPC.with("grpc-status", "16").with("grpc-message", "etcdserver: invalid auth token")
                    : GRPC.with("grpc-status", "3").with("grpc-message", "etcdserver: user name is empty");
            respond(() -> {
                exchange.headers(new ResponseHead(200, "HTTP/2", headers));
                exchange.complete();
            });
        }

        private void serveV2() {
            boolean isPoll = request.uri().toString().contains("wait=true");
            received.add((isPoll ? "watch " : "call ") + request.uri());
            respond(() -> {
                Headers headers = Headers.of("Content-Type", "application/json", "X-Etcd-Index", "7")
                        .with("X-Etcd-Cluster-Id", Long.toHexString(id));
                exchange.headers(new ResponseHead(200, "HTTP/1.1", headers));
                if (!isPoll) {
                    exchange.data(ByteBuffer.wrap(json(request.uri().getPath()).getBytes(UTF_8)));
                    exchange.complete();
                }
            });
        }

        private String json(String path) {
            return switch (path) {
                case "/version" -> "{\"etcdserver\":\"3.5.0\"}";
                case "/health" -> "{\"health\":\"true\"}";
                case "/v2/members/leader" -> memberJson(leader);
                case "/v2/members" ->
                    IntStream.range(0, MEMBERS)
                            .mapToObj(this::memberJson)
                            .collect(Collectors.joining(",", "{\"members\":[", "]}"));
                default ->
                    ScriptedTransport.bar(
                                    request.method().equals("GET") ? "get" : "set", path.substring("/v2/keys".length()))
                            .body();
            };
        }

        private String memberJson(int member) {
            return "{\"id\":\"%d\",\"name\":\"m%d\",\"peerURLs\":[],\"clientURLs\":[\"%s\"]}"
                    .formatted(member + 1, member, endpoints.get(member));
        }

        @Override
        public void send(byte[] data, boolean isLast) {
            ByteBuffer messages = ByteBuffer.wrap(data);
            while (messages.hasRemaining()) {
                messages.get(); // Skip the compression flag.
                byte[] message = new byte[messages.getInt()];
                messages.get(message);
                serveV3(message);
            }
            if (isLast) {
                respond(() -> {
                    if (hasHeaders) {
                        exchange.trailers(Headers.of("grpc-status", "0"));
                        exchange.complete();
                    }
                });
            }
        }

        private void serveV3(byte[] message) {
            String path = request.uri().getPath();
            switch (path.substring(path.lastIndexOf('/') + 1)) {
                case "Authenticate" -> respondWith(answers.token(token));
                case "MemberList" -> respondWith(answers.members(members()));
                case "Status" -> respondWith(answers.status(leader + 1));
                case "LeaseGrant" -> serveLease("grant ", FakeAnswers.number(message, 2));
                case "LeaseKeepAlive" -> serveLease("renew ", FakeAnswers.number(message, 1));
                case "Watch" -> serveWatch(message);
                default -> {
                    received.add("call " + new String(message, ISO_8859_1));
                    respondWith(answers.empty());
                }
            }
        }

        private void serveLease(String action, long lease) {
            received.add(action + lease);
            respondWith(answers.lease(lease, LEASE_SECONDS));
        }

        private void serveWatch(byte[] message) {
            if (FakeWatches.isPing(message)) {
                respondWith(answers.pingRejected());
            } else if (FakeWatches.request(message).kind() == FakeWatches.Request.Kind.CREATE) {
                received.add("watch " + new String(message, ISO_8859_1));
                respondWith(answers.watchCreated(FakeWatches.idOf(message)));
            }
        }

        private void respondWith(byte[] message) {
            respond(() -> {
                if (!hasHeaders) {
                    hasHeaders = true;
                    exchange.headers(new ResponseHead(200, "HTTP/2", GRPC));
                }
                exchange.data(ByteBuffer.wrap(message));
            });
        }

        private void respond(Runnable response) {
            State state = states.get(endpoint);
            if (state == State.DOWN) {
                Kind kind = hasHeaders ? Kind.CONNECTION_LOST : Kind.CONNECT_FAILED;
                TransportException failure = new TransportException(kind, !hasHeaders, "down", null);
                timer.after(latency, () -> exchange.fail(failure));
            } else if (state != State.HUNG) {
                timer.after(latency, response);
            }
        }

        @Override
        public void read() {
            // Responses are pushed, so there is nothing to fetch.
        }

        @Override
        public void abort(TransportException reason) {
            exchange.fail(new TransportException(Kind.CANCELLED, false, "aborted", reason));
        }
    }
}
