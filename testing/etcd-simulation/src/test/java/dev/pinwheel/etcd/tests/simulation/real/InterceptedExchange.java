package dev.pinwheel.etcd.tests.simulation.real;

import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault.Arrival;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault.Symptom;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Forwards one exchange between a client and its real transport, recording each request and injecting faults. */
final class InterceptedExchange implements SerialExchange.Stack {
    private static final Headers GRPC = Headers.of("content-type", "application/grpc");
    private static final String TIMEOUT = "etcdserver: request timed out";

    private final Traffic traffic;
    private final String client;
    private final ClientRelays relays;
    private final HttpRequest request;
    private final String method;
    private final SerialExchange near;
    private final Consumer<Rpc> connect;
    private final Rpc far = new Rpc(this::arrive);
    private final Inbox inbox;
    private final Queue<SentRequest> unanswered = new ConcurrentLinkedQueue<>();
    private final List<SentRequest> requests = new ArrayList<>();

    // These future chains keep each direction in order, even when a message is delayed.
    private CompletableFuture<Void> toMember = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> toClient = CompletableFuture.completedFuture(null);

    private Symptom instead = Symptom.NONE;
    private boolean isConnected;
    private boolean isCut;

    InterceptedExchange(
            Traffic traffic,
            String client,
            ClientRelays relays,
            HttpRequest request,
            SerialExchange near,
            Consumer<Rpc> connect) {
        this.traffic = traffic;
        this.client = client;
        this.relays = relays;
        this.request = request;
        this.method = request.uri().getPath().substring(Rpc.SERVICES.length());
        this.near = near;
        this.connect = connect;
        this.inbox = new Inbox(near);
    }

    void start() {
        var _ = far.end.whenComplete((trailers, failure) -> traffic.scheduler.post(() -> end(trailers, failure)));
        if (request.hasOpenBody()) {
            connect();
        }
        near.attach(this);
        request.body().ifPresent(body -> send(body, false));
    }

    boolean hasEnded() {
        return inbox.hasEnded();
    }

    /** Resets the exchange if an injected fault left it hanging. */
    void heal() {
        if (isCut) {
            inbox.fail(connectionLost());
        }
    }

    @Override
    public void send(byte[] data, boolean isLast) {
        Rpc.unframe(ByteBuffer.wrap(data)).forEach(message -> send(traffic.record(client, method, message)));
        if (isLast) {
            toMember = toMember.thenRun(() -> far.exchange.join().send(new byte[0], true));
        }
    }

    @Override
    public void read() {
        inbox.read();
    }

    @Override
    public void abort(TransportException reason) {
        far.cancel();
        // Drop any pending fault. The client has stopped reading, so the exchange must fail instead of responding.
        instead = Symptom.NONE;
        TransportException aborted = new TransportException(reason.kind(), false, "aborted", null);
        if (isCut || !isConnected || far.end.isDone() || !toClient.isDone()) {
            fail(aborted);
        } else {
            // Fail the exchange even if the response completes before the cancellation takes effect.
            var _ = far.end.thenRun(() -> traffic.scheduler.post(() -> fail(aborted)));
        }
    }

    private void send(SentRequest sent) {
        requests.add(sent);
        RequestFault requestFault = traffic.requestFaultOf(sent);
        if (isCut) {
            return;
        }
        if (requestFault != RequestFault.NONE) {
            traffic.statistics.add("request faults", requestFault);
        }
        switch (requestFault.arrival()) {
            case NEVER -> {}
            case IN_TIME -> toMember = toMember.thenRun(() -> forward(sent));
            case LATE -> toMember = toMember.runAfterBoth(traffic.late(), () -> forward(sent));
            case BEFORE_SYMPTOM ->
                toMember = toMember.thenRun(() -> {
                    instead = requestFault.symptom();
                    forward(sent);
                });
            case LATE_AFTER_SYMPTOM -> toMember = traffic.late().thenRun(() -> traffic.deliver(sent));
            case HELD -> traffic.hold(sent);
        }
        if (traffic.liesAbout(sent)) {
            instead = Symptom.NO_LEADER;
        } else if (requestFault.arrival() != Arrival.BEFORE_SYMPTOM) {
            show(requestFault.symptom());
        }
    }

    private void forward(SentRequest sent) {
        if (isCut) {
            traffic.deliver(sent);
            return;
        }
        sent.depart();
        if (!method.equals("Watch/Watch")) {
            unanswered.add(sent);
        }
        if (request.hasOpenBody()) {
            far.exchange.join().send(Rpc.frame(sent.bytes), false);
        } else {
            connect();
        }
    }

    private void connect() {
        isConnected = true;
        connect.accept(far);
    }

    /** Handles a response message from etcd. Runs on a transport thread. */
    private void arrive(byte[] bytes) {
        ProtoMessage message = new ProtoMessage(bytes);
        traffic.cluster.storeRecorder.see(message);
        Optional.ofNullable(unanswered.poll()).ifPresent(sent -> sent.answer(message));
        traffic.scheduler.post(() -> {
            note(() ->
                    "revision " + message.message(1).number(3) + (method.equals("Watch/Watch") ? events(message) : ""));
            byte[] framed = Rpc.frame(bytes);
            if (instead == Symptom.HALF_RESPONSE && !isCut) {
                inbox.add(far.head.join(), Arrays.copyOf(framed, framed.length / 2));
            }
            pass(() -> inbox.add(far.head.join(), framed));
        });
    }

    private void end(Headers trailers, Throwable failure) {
        if (!far.status().startsWith("0 ")) {
            note(far::status);
            if (failure == null) {
                traffic.statistics.add("errors from etcd", method + " " + far.status());
            }
        }
        if (failure instanceof TransportException failed) {
            pass(() -> fail(failed));
            return;
        }
        if (far.status().endsWith("requested lease not found")) {
            unanswered.forEach(SentRequest::refuse);
        }
        pass(() -> inbox.complete(far.head.join(), trailers));
    }

    /** Forwards a response to the client, unless a pending fault replaces it. */
    private void pass(Runnable delivery) {
        Symptom symptom = instead;
        instead = Symptom.NONE;
        if (!isCut) {
            show(symptom);
        }
        if (!isCut) {
            toClient = toClient.thenRun(delivery);
        }
    }

    private void show(Symptom symptom) {
        SentRequest last = requests.isEmpty() ? null : requests.get(requests.size() - 1);
        boolean isWrite =
                last != null && last.operation().filter(StoreRequest::isWrite).isPresent();
        switch (symptom) {
            case NONE -> {}
            case LATE_RESPONSE -> toClient = toClient.runAfterBoth(traffic.late(), () -> {});
            case RESET, HALF_RESPONSE -> reset();
            case NOT_SENT -> refuse(new TransportException(Kind.CONNECT_FAILED, true, "connection refused", null));
            case GOAWAY -> refuse(TransportException.afterGoAway("GOAWAY", null));
            case REFUSED_STREAM -> refuse(new TransportException(Kind.UNPROCESSED, true, "REFUSED_STREAM", null));
            case SILENT_EXCHANGE -> cut();
            case SILENT_CONNECTION -> {
                cut();
                relays.silence();
            }
            case NO_STATUS -> endWith(200, Headers.none());
            case BAD_GATEWAY -> endWith(502, Headers.none());
            case NO_LEADER -> endWith(14, "etcdserver: no leader");
            case TIMEOUT -> endWith(14, TIMEOUT);
            case TOO_MANY_REQUESTS ->
                endWith(isWrite ? 2 : 14, isWrite ? "etcdserver: too many requests" : "etcdserver: no leader");
            case NO_SPACE -> endWith(isWrite ? 8 : 14, isWrite ? "etcdserver: mvcc: database space exceeded" : TIMEOUT);
            case NEW_TERM -> begin(SharedCluster.Outage.MOVE_LEADER);
            case MEMBER_STOPS -> {
                begin(SharedCluster.Outage.KILL);
                reset();
            }
            case MEMBER_CUT_OFF -> begin(SharedCluster.Outage.ISOLATE);
            case MEMBER_FREEZES -> begin(SharedCluster.Outage.FREEZE);
            default -> traffic.statistics.add("faults not supported on real etcd", symptom);
        }
    }

    private void begin(SharedCluster.Outage outage) {
        traffic.begin(outage, relays.memberAt(request.uri()), traffic.lateness());
    }

    private void refuse(TransportException failure) {
        if (requests.size() > 1 || inbox.hasBegun()) {
            reset();
        } else {
            fail(failure);
        }
    }

    private void reset() {
        fail(connectionLost());
        relays.reset();
    }

    private void fail(TransportException failure) {
        cut();
        traffic.scheduler.post(() -> inbox.fail(failure));
    }

    private void endWith(int code, String text) {
        endWith(200, Headers.of("grpc-status", Integer.toString(code), "grpc-message", text));
    }

    private void endWith(int httpStatus, Headers trailers) {
        cut();
        ResponseHead head = new ResponseHead(httpStatus, "HTTP/2.0", httpStatus == 200 ? GRPC : Headers.none());
        traffic.scheduler.post(() -> inbox.complete(head, trailers));
    }

    /** Cancels the real exchange and stops forwarding its responses. */
    private void cut() {
        isCut = true;
        far.cancel();
    }

    private void note(Supplier<String> text) {
        traffic.note(() ->
                (requests.isEmpty() ? method : traffic.name(requests.get(0))) + " " + client + " gets " + text.get());
    }

    private static String events(ProtoMessage watch) {
        return ", watch " + watch.number(2) + (watch.flag(3) ? " created" : "")
                + (watch.flag(4) ? " canceled, compacted at " + watch.number(5) : "") + " "
                + watch.messages(11).stream()
                        .map(event -> event.message(2).number(3))
                        .toList();
    }

    private static TransportException connectionLost() {
        return new TransportException(Kind.CONNECTION_LOST, false, "connection reset", null);
    }

    @Override
    public String toString() {
        return client + " " + method;
    }
}
