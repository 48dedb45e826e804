package dev.pinwheel.etcd.tck.reference;

import static java.util.Objects.requireNonNullElse;

import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one exchange on a single thread, which makes all listener callbacks except {@code onStart}. Other threads
 * interact with the exchange only through its {@link ExchangeState}.
 */
final class ReferenceExchange implements Exchange {
    private static final int MAX_READ_AHEAD = 131_072;
    private static final int LARGE_UPLOAD = 4_000_000;

    private HttpRequest request;
    private final TransportParts parts;
    private final Flaws flaws;
    private final Consumer<ReferenceExchange> whenEnded;
    private final ExchangeState state;
    private final CountDownLatch connected = new CountDownLatch(1);
    private volatile @Nullable Thread signalling;
    private @Nullable ResponseListener listener;
    private boolean headed;
    private boolean isPooledEarly;
    private boolean allRead; // Known only for responses with a Content-Length.
    // The number of bytes left in a simulated read-ahead buffer, which fills whenever the listener has no demand.
    private long readAhead;

    ReferenceExchange(
            HttpRequest request,
            ResponseListener listener,
            TransportParts parts,
            Consumer<ReferenceExchange> whenEnded) {
        this.request = request;
        this.listener = listener;
        this.parts = parts;
        this.flaws = parts.flaws();
        this.whenEnded = whenEnded;
        this.state = new ExchangeState(parts.flaws());
    }

    @Override
    public void request(long chunks) {
        if (chunks > 0) {
            state.demand(chunks);
        } else if (!flaws.has(Flaw.IGNORES_A_WRONG_DEMAND)
                && !(state.isInBody() && flaws.has(Flaw.IGNORES_A_WRONG_DEMAND_IN_THE_BODY))) {
            IllegalArgumentException wrong =
                    new IllegalArgumentException("request(" + chunks + "); ask for at least 1");
            end(Kind.LISTENER, "the listener asked for " + chunks + " chunks", wrong);
        }
    }

    @Override
    public void cancel() {
        end(Kind.CANCELLED, "cancelled by the listener", null);
    }

    @Override
    public boolean withdraw() {
        boolean wasUnsent = state.phase().isNotSent();
        if (flaws.has(Flaw.SENDS_A_WITHDRAWN_REQUEST)) {
            return wasUnsent;
        }
        if (wasUnsent && flaws.has(Flaw.WITHDRAWS_IN_TWO_STEPS)) {
            LockSupport.parkNanos(50_000);
            state.withdraw();
            return true;
        }
        if (!wasUnsent && flaws.has(Flaw.CANCELS_IF_TOO_LATE_TO_WITHDRAW)) {
            cancel();
        }
        return state.withdraw();
    }

    void close() {
        end(Kind.CLOSED, "the transport was closed", null);
    }

    void timeOut() {
        end(Kind.CONNECT_TIMEOUT, "another connection was not made in time", null);
    }

    private void end(Kind kind, String message, @Nullable Throwable cause) {
        TransportException how = new TransportException(kind, kind == Kind.CONNECT_TIMEOUT, message, cause);
        state.early(how);
        ResponseListener to = listener;
        boolean inside = Thread.currentThread() == signalling;
        if (kind == Kind.CANCELLED && to != null && inside && flaws.has(Flaw.SIGNALS_A_CANCEL_AT_ONCE)) {
            listener = null;
            to.onFailure(parts.failures().explain(how, how, state.phase()));
        }
        if (kind == Kind.CANCELLED && flaws.has(Flaw.WAITS_FOR_THE_END_IN_CANCEL)) {
            state.awaitOver();
        }
    }

    void awaitConnection() {
        try {
            connected.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Calls the listener's {@code onStart}. All later callbacks come from {@link #run}. */
    void start() {
        tell(to -> to.onStart(this));
    }

    /** Whether the exchange has been aborted. */
    boolean isEnded() {
        return state.isEarly();
    }

    boolean isCancelled() {
        return state.isCancelled();
    }

    boolean isTimedOut() {
        return state.isTimedOut();
    }

    void run() {
        try {
            state.check();
            try {
                sendAndReceive();
            } catch (IOException lost) {
                if (headed || state.phase().isNotSent() || !flaws.has(Flaw.RETRIES_ONCE)) {
                    throw lost;
                }
                sendAndReceive();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            fail(interrupted);
        } catch (ExecutionException failed) {
            fail(requireNonNullElse(failed.getCause(), failed));
        } catch (Throwable failed) {
            fail(failed);
        }
    }

    private void sendAndReceive() throws Exception {
        Origin origin = Origin.of(request, parts.flaws());
        Pool.Place place = place(origin);
        Connection connection = null;
        boolean canBeKept = false;
        try {
            connection = place.idle().isPresent() ? place.idle().get() : dial(origin);
            boolean finished = exchange(connection);
            state.finish();
            canBeKept = finished;
        } catch (IOException failed) {
            if (flaws.has(
                    failed instanceof MalformedResponse
                            ? Flaw.LEAKS_THE_SOCKET_OF_A_MALFORMED_RESPONSE
                            : Flaw.LEAKS_SOCKETS_THAT_THE_SERVER_CLOSED)) {
                connection = null;
            }
            throw failed;
        } finally {
            if (isPooledEarly) {
                // The connection is already back in the pool.
            } else if (connection != null && state.isKeptAfterThrow()) {
                connection.keepAsItIs();
                parts.pool().giveBack(connection);
            } else if (connection != null && (canBeKept || isDirtyAndYetKept())) {
                parts.pool().giveBack(connection);
            } else if (connection != null && isLeftOpen()) {
                parts.pool().giveUp(origin);
            } else if (state.isListenerError() && flaws.has(Flaw.LOSES_A_PLACE_WHEN_A_LISTENER_THROWS)) {
                Optional.ofNullable(connection).ifPresent(Connection::close);
            } else {
                if (connection != null) {
                    connection.close();
                }
                parts.pool().giveUp(origin);
            }
        }
        finish(ResponseListener::onComplete);
    }

    private boolean isDirtyAndYetKept() {
        return flaws.has(Flaw.REUSES_A_DIRTY_CONNECTION) && state.isSparing();
    }

    private boolean isLeftOpen() {
        return (flaws.has(Flaw.LEAVES_THE_CONNECTION_OPEN_AFTER_CANCEL) && state.isSparing())
                || (flaws.has(Flaw.LOSES_A_CONNECTION_WHEN_A_LISTENER_THROWS) && state.isListenerError());
    }

    private Pool.Place place(Origin origin) throws Exception {
        CompletableFuture<Pool.Place> asked = parts.pool().take(origin);
        try {
            return flaws.has(Flaw.IGNORES_INTERRUPTION_WHILE_IT_WAITS)
                    ? state.awaitUninterrupted(asked)
                    : state.await(asked);
        } catch (ExchangeAbortedException | InterruptedException aborted) {
            if (!asked.cancel(false)) {
                parts.pool().giveBack(origin, asked.join());
            } else if (flaws.has(Flaw.RELEASES_A_PERMIT_FOR_A_QUEUED_REQUEST)) {
                parts.pool().giveUp(origin);
            }
            throw aborted;
        }
    }

    private Connection dial(Origin origin) throws Exception {
        state.enter(Phase.CONNECTING);
        try (Deadline deadline = parts.connectDeadline(state::connectDeadline)) {
            List<InetAddress> addresses = state.await(parts.connector().resolve(origin));
            SocketChannel channel = flaws.has(Flaw.LEAVES_A_LATE_CONNECTION_OPEN)
                    ? state.await(parts.connector().connectAside(origin, addresses))
                    : parts.connector().connect(origin, addresses, state);
            state.use(channel);
            state.enter(Phase.SHAKING_HANDS);
            if (flaws.has(Flaw.TIMES_NO_HANDSHAKE)) {
                deadline.cancel();
            }
            return parts.connector().secure(origin, channel);
        }
    }

    /** Sends the request and delivers the response. Returns whether the connection can be reused. */
    private boolean exchange(Connection connection) throws Exception {
        connected.countDown();
        state.use(connection.channel());
        connection.serve(state);
        state.spare(connection.isStoppable());
        state.enter(Phase.SENDING);
        if (flaws.has(Flaw.FINISHES_THE_BODY_AFTER_CANCEL) && request.body().isPresent()) {
            state.await(connection.sendAside(request, parts.config().threads()));
        } else {
            connection.send(request);
        }
        state.enter(Phase.WAITING);
        if (connection.isPaused()) {
            state.await(new CompletableFuture<Void>());
        }
        ResponseHead head = connection.readHead();
        if (head.status() >= 500 && flaws.has(Flaw.FAILS_ON_SERVER_ERRORS)) {
            throw new IOException("status " + head.status());
        }
        Optional<String> elsewhere = head.headers().first("Location");
        if (head.status() / 100 == 3 && elsewhere.isPresent() && flaws.has(Flaw.FOLLOWS_REDIRECTS)) {
            redirectTo(elsewhere.get());
            return exchange(connection);
        }
        Body body = bodyOf(connection, head);
        ByteBuffer chunk = flaws.has(Flaw.HOLDS_THE_HEAD_BACK) ? next(body) : null;
        signal(to -> to.onHeaders(head));
        headed = true;
        if (!flaws.has(Flaw.HOLDS_THE_HEAD_BACK)) {
            chunk = next(body);
        }
        boolean hasLength = head.headers().first("Content-Length").isPresent();
        for (; chunk != null; chunk = next(body)) {
            allRead = hasLength && body.leavesConnectionOpen();
            if (allRead && !state.hasDemand() && flaws.has(Flaw.CANCELS_A_POOLED_CONNECTION)) {
                isPooledEarly = true;
                parts.pool().giveBack(connection);
            }
            deliver(chunk);
        }
        if (flaws.has(Flaw.NEEDS_DEMAND_FOR_THE_END)) {
            state.awaitDemand();
        }
        boolean wasLargeUpload =
                request.body().filter(sent -> sent.length > LARGE_UPLOAD).isPresent();
        if ((readAhead > 0 && flaws.has(Flaw.POOLS_A_PAUSED_CONNECTION))
                || (wasLargeUpload && flaws.has(Flaw.POOLS_A_PAUSED_CONNECTION_AFTER_A_LARGE_UPLOAD))) {
            connection.pauseReading();
        }
        return connection.canBeKept(request, head, body);
    }

    private void redirectTo(String elsewhere) {
        request = request.toBuilder().uri(request.uri().resolve(elsewhere)).build();
    }

    private Body bodyOf(Connection connection, ResponseHead head) throws IOException {
        Body body = connection.bodyOf(request, head);
        if (flaws.has(Flaw.READS_AHEAD_WITHOUT_BOUND)) {
            return new ReadAheadBody(body, parts.config().threads());
        }
        boolean encoded =
                head.headers().first("Content-Encoding").filter("gzip"::equals).isPresent();
        return encoded && flaws.has(Flaw.DECODES_CONTENT) ? new DecodedBody(body) : body;
    }

    private @Nullable ByteBuffer next(Body body) throws IOException, ExchangeAbortedException, InterruptedException {
        try {
            return body.next();
        } catch (IOException failed) {
            if (flaws.has(Flaw.NEEDS_DEMAND_TO_FAIL)
                    || (state.isInBody() && flaws.has(Flaw.NEEDS_DEMAND_TO_FAIL_AFTER_A_CHUNK))) {
                state.awaitDemand();
            }
            throw failed;
        }
    }

    private void deliver(ByteBuffer chunk) throws ExchangeAbortedException, InterruptedException {
        readAhead = (state.hasDemand() ? readAhead : MAX_READ_AHEAD) - chunk.remaining();
        boolean free = flaws.has(Flaw.DELIVERS_WITHOUT_DEMAND)
                || (allRead && flaws.has(Flaw.DELIVERS_THE_LAST_CHUNK_WITHOUT_DEMAND));
        if (!free) {
            state.takeDemand();
        }
        if (flaws.has(Flaw.SIGNALS_EMPTY_CHUNKS) && state.isUnlimited()) {
            signal(to -> to.onData(ByteBuffer.allocate(0)));
        }
        state.enterBody();
        signal(to -> to.onData(chunk));
    }

    private void signal(Consumer<ResponseListener> signal) throws ExchangeAbortedException {
        tell(signal);
        state.check();
    }

    private void tell(Consumer<ResponseListener> signal) {
        ResponseListener to = listener;
        signalling = Thread.currentThread();
        try {
            if (to != null) {
                signal.accept(to);
            }
        } catch (Throwable thrown) {
            if (thrown instanceof Error error && flaws.has(Flaw.LETS_A_LISTENERS_ERROR_THROUGH)) {
                throw error;
            }
            end(Kind.LISTENER, "the listener threw " + thrown, thrown);
        } finally {
            signalling = null;
        }
    }

    private void fail(Throwable failure) {
        if (allRead && state.isCancelled() && flaws.has(Flaw.LOSES_A_CANCEL_THAT_MEETS_THE_END)) {
            return;
        }
        if (Thread.currentThread().isInterrupted()) {
            end(Kind.CANCELLED, "the calling thread was interrupted", failure);
        }
        TransportException why = state.fail()
                .map(early -> parts.failures().explain(early, failure, state.phase()))
                .orElseGet(() -> parts.failures().classify(failure, state.phase()));
        finish(to -> to.onFailure(why));
    }

    /** Makes the final callback, then drops the reference to the listener (T2.9). */
    private void finish(Consumer<ResponseListener> terminal) {
        connected.countDown();
        whenEnded.accept(this);
        tell(terminal);
        listener = null;
    }
}
