package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.internal.explain.ConnectionFailures;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at one endpoint: sends the request, collects the response, and lets the protocol judge it. If the
 * protocol asks for a follow-up request, that is another exchange of the same attempt.
 *
 * <p>Ends exactly once. An aborted attempt waits for the end of its exchange, because only the transport knows whether
 * the request was sent. If that takes too long, the request counts as sent.
 */
abstract class Attempt implements ResponseListener {

    private static final Duration ABORT_GRACE = Duration.ofMillis(250);

    /** Why the client ends an attempt early. */
    enum Abort {
        RESPONSE_TIMEOUT,
        BODY_STALLED,
        BODY_TOO_LONG,
        /** The endpoint has become suspect, and another one can be asked. */
        SUSPECT,
        /** The caller, its deadline, or the closing of the client. */
        CALL_ENDED
    }

    private final Engine engine;
    private final CallOptions options;
    private final URI endpoint;
    private final Request request;
    private final boolean leavesSuspect;
    private final AttemptTimeout timeout;
    private final String token;
    private final AtomicReference<@Nullable Abort> aborted = new AtomicReference<>();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private volatile Timer.Task grace = Timer.Task.NEVER;
    private volatile @Nullable Exchange exchange;
    private volatile @Nullable ResponseHead head;

    // Only the signals of the current exchange use the fields below.
    private HttpRequest sent;
    private int followUps;
    private BodyBuffer body;
    private Headers trailers = Headers.none();

    /**
     * An attempt that has not started.
     *
     * @param alternatives how many other endpoints may get the request. If there are any, the attempt leaves them their
     *     part of the deadline (F15), and ends when its endpoint becomes suspect
     */
    Attempt(CallOptions options, URI endpoint, Request request, int alternatives) {
        this.engine = options.engine();
        this.options = options;
        this.endpoint = endpoint;
        this.request = request;
        this.leavesSuspect = alternatives > 0;
        this.token = options.authorization().value();
        this.timeout = new AttemptTimeout(options, endpoint, alternatives, this::abort);
        this.sent = engine.protocol().httpRequest(endpoint, request, token, options.deadline());
        this.body = new BodyBuffer(engine.settings().bodyLimit());
    }

    /** Gets the result. Must not block. */
    abstract void ended(AttemptResult result);

    void start() {
        timeout.start();
        engine.execute(sent, this, options.caller());
        timeout.handedOver();
    }

    @Override
    public void onStart(Exchange started) {
        exchange = started;
        fetchFirst();
        if (aborted.get() != null) {
            started.cancel();
        }
    }

    /** Fetches the whole body. The body limit bounds the memory. */
    void fetchFirst() {
        exchange().request(Long.MAX_VALUE);
    }

    @Override
    public void onHeaders(ResponseHead arrived) {
        head = arrived;
        engine.shared().first().received();
        timeout.headArrived(arrived.status());
        progressed();
    }

    @Override
    public void onData(ByteBuffer part) {
        progressed();
        if (!body.append(part)) {
            abort(Abort.BODY_TOO_LONG);
        }
    }

    /** Notes that the server responds. The response to a follow-up says nothing about the configured endpoint. */
    void progressed() {
        timeout.progressed();
        if (!isFollowUp()) {
            options.monitor().ifPresent(monitor -> monitor.responded(endpoint));
        }
    }

    @Override
    public void onTrailers(Headers arrived) {
        trailers = arrived;
    }

    @Override
    public void onComplete() {
        ResponseHead arrived = head;
        if (arrived == null) {
            onFailure(new TransportException(
                    Kind.OTHER, false, "complete without a head: the transport breaks T2.3", null));
            return;
        }
        Response response = new Response(
                endpoint, arrived.status(), arrived.headers(), body.toArray(), trailers, false, timeout.startedAt());
        Verdict verdict = engine.protocol().judge(sent, followUps, response);
        if (verdict instanceof Response) {
            engine.shared().first().answeredByEtcd();
            options.monitor().ifPresent(monitor -> monitor.answered(endpoint, request.kind()));
        }
        if (verdict instanceof AttemptResult result) {
            end(result);
        } else if (verdict instanceof Verdict.FollowUp next) {
            followUps++;
            sent = next.request();
            head = null;
            body = new BodyBuffer(engine.settings().bodyLimit());
            engine.execute(sent, this, options.caller());
        }
    }

    @Override
    public void onFailure(TransportException failure) {
        Abort why = aborted.get();
        if (why != null) {
            end(failed(describe(why, failure.requestNotSent()), failure, why));
        } else if (failure.kind() == Kind.PROTOCOL && !isUnsent(failure)) {
            end(InvalidResponse.notHttp(endpoint, failure));
        } else {
            end(failed(explain(failure), failure, null));
        }
    }

    /** Ends the attempt early. Only the first reason counts. Does nothing after the end. */
    void abort(Abort why) {
        if ((why == Abort.SUSPECT && !leavesSuspect) || hasEnded() || !aborted.compareAndSet(null, why)) {
            return;
        }
        if (exchange != null) {
            exchange().cancel();
        }
        grace = engine.timer()
                .after(
                        ABORT_GRACE,
                        () -> onFailure(new TransportException(Kind.CANCELLED, false, describe(why, false), null)));
        if (hasEnded()) {
            grace.cancel();
        }
    }

    private void end(AttemptResult result) {
        if (hasEnded.compareAndSet(false, true)) {
            timeout.stop();
            grace.cancel();
            ended(result);
        }
    }

    private FailedAttempt failed(String description, TransportException error, @Nullable Abort why) {
        EndpointFailure failure = isUnsent(error)
                ? new EndpointFailure.NotSent(endpoint, description, error)
                : new EndpointFailure.Interrupted(endpoint, description, error);
        return new FailedAttempt(failure, why == Abort.RESPONSE_TIMEOUT || why == Abort.SUSPECT);
    }

    private boolean isUnsent(TransportException error) {
        return error.requestNotSent() && !isFollowUp();
    }

    private String explain(TransportException failure) {
        boolean hasResponded = engine.shared().first().isReceived();
        boolean isSecure = sent.uri().getScheme().equalsIgnoreCase("https");
        return ConnectionFailures.explain(
                        sent.uri(), failure, hasResponded, engine.settings().tls())
                + (hasResponded || isSecure ? "" : engine.protocol().suggestionAfter(failure));
    }

    private String describe(Abort why, boolean notSent) {
        String allowed = DurationText.of(timeout.allowed());
        return switch (why) {
            case RESPONSE_TIMEOUT ->
                notSent
                        ? "no connection within " + allowed
                        : "no response head within " + allowed + "; the request may have been received";
            case SUSPECT ->
                head == null
                        ? "no response head yet, and no answer to probes either; the request may have been received"
                        : "the endpoint has become suspect";
            case BODY_STALLED -> "the body of the response paused for " + DurationText.of(options.responseTimeout());
            case BODY_TOO_LONG ->
                "the response is longer than the body limit of "
                        + engine.settings().bodyLimit() + " bytes; raise it in the builder if such a response is right";
            case CALL_ENDED ->
                notSent ? "the call ended before the request was sent" : "the call ended without a response";
        };
    }

    /**
     * Whether an interrupt of the waiting thread has ended the attempt. Transports may set the thread's flag again only
     * when the exchange is over; but nothing else cancels exchanges that the client has not aborted.
     */
    boolean wasInterrupted(FailedAttempt failed) {
        boolean isCancelled = aborted.get() == null && failed.isOf(Kind.CANCELLED);
        return options.caller()
                .filter(caller -> caller.isInterrupted() || (caller.isCurrent() && isCancelled))
                .isPresent();
    }

    /** Tells the log and the listener why the attempt has failed (F17). */
    void report(String reason) {
        options.reportFailure(request, endpoint, timeout.elapsed(), reason);
    }

    /** Returns the value of the Authorization header that this attempt has sent. */
    String token() {
        return token;
    }

    Exchange exchange() {
        return requireNonNull(exchange, "set by onStart");
    }

    AttemptTimeout timeout() {
        return timeout;
    }

    boolean isFollowUp() {
        return followUps > 0;
    }

    boolean hasEnded() {
        return hasEnded.get();
    }
}
