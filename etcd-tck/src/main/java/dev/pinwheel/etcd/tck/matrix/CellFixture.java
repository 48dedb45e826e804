package dev.pinwheel.etcd.tck.matrix;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.Violation;
import dev.pinwheel.etcd.tck.matrix.Plan.Hold;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A cell's transport, server and calls, with the steps that states and events are made of. Each wait names the rule
 * that is broken if it times out. Used only by the test's thread.
 */
final class CellFixture {
    private static final Duration TIME_TO_SETTLE = Duration.ofMillis(20);
    private static final Duration TIME_TO_ACKNOWLEDGE = Duration.ofSeconds(2);
    private static final int MAX_SHOWN_CALLS = 8;

    private final Cell cell;
    private final Fixture fixture;
    private final MatrixServer server;
    private final Transport transport;
    private final Duration connectTimeout;
    private final List<Call> calls = new ArrayList<>();
    private @Nullable Call bystander;
    private boolean mayHaveStaleConnection;
    private boolean hasEventStarted;
    private boolean isClosed;

    CellFixture(Cell cell, Fixture fixture, MatrixServer server, Transport transport, Duration connectTimeout) {
        this.cell = cell;
        this.fixture = fixture;
        this.server = server;
        this.transport = transport;
        this.connectTimeout = connectTimeout;
    }

    Cell cell() {
        return cell;
    }

    MatrixServer server() {
        return server;
    }

    List<Call> calls() {
        return List.copyOf(calls);
    }

    /** Returns the call that the server acts on. It cannot see a queued subject, so it acts on the call ahead of it. */
    Call target(Call subject) {
        return cell.state() == State.QUEUED ? requireNonNull(bystander) : subject;
    }

    /** Returns the HTTP/2 stream of the {@link #target}. */
    Http2Responder.Response stream(Call subject) {
        return target(subject).served().http2Stream();
    }

    /**
     * Tries to withdraw each request that has reached the server. This must be refused, and change nothing (T4.7.2).
     */
    void withdrawReceivedCalls() throws InterruptedException {
        for (Call call : calls) {
            if (call.served().hasArrived()) {
                invoke(call::withdraw, Rule.T4_7, "withdraw");
                if (call.expected() == ExpectedEnd.WITHDRAWN) {
                    checkInvariants(); // Report it now, because the event may replace the expected end.
                }
            }
        }
    }

    void applyEvent(Call subject) throws InterruptedException {
        hasEventStarted = true;
        cell.event().apply(this, subject);
    }

    /** Sends SETTINGS. If both sides are reading, waits until they are in force. */
    void changeSettings(Call subject, Map<Integer, Long> settings) throws InterruptedException {
        Http2Responder responder = stream(subject).responder();
        responder.send(Frame.ofSettings(settings));
        responder.send(Frame.ofSettings(Map.of())); // Some stacks apply a frame only just after acknowledging it.
        if (cell.state() == State.IDLE) { // No required rule makes a stack read from an idle connection.
            long deadline = System.nanoTime()
                    + fixture.timeouts().scaled(TIME_TO_ACKNOWLEDGE).toNanos();
            while (responder.isAwaitingSettingsAck() && System.nanoTime() - deadline < 0) {
                settle();
            }
        } else if (cell.state().isServerReading()) {
            await(() -> !responder.isAwaitingSettingsAck(), Rule.T6_4, "the client acknowledges the SETTINGS");
        }
    }

    void outlastConnectTimeout() throws InterruptedException {
        fixture.timeouts().pause(connectTimeout);
        settle();
    }

    /** The contract's only exception to T4.2: OkHttp cannot abort a blocked write on a shared connection. */
    boolean mayDelayCancel() {
        return cell.blocksSharedSocket() && isOkHttpConnected();
    }

    /**
     * Looks for the reader thread that OkHttp runs for each HTTP/2 connection. The factory's name would not identify a
     * wrapper, or another transport built on OkHttp.
     */
    private static boolean isOkHttpConnected() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().contains("okhttp3.internal.http2."));
    }

    Call start(String name, Plan plan) throws InterruptedException {
        ServedCall served = new ServedCall("/" + (calls.size() + 1) + "-" + name, plan);
        Call call = Call.start(served, server.expect(served), transport, fixture);
        calls.add(call);
        return call;
    }

    void sendBystander() throws InterruptedException {
        if (cell.state().limitsStreams()) {
            complete("warm-up", Rule.T7_1); // The stack learns the limit.
            settle();
        }
        Call call = start("bystander", Plan.holding(Hold.RESPONSE_HEADERS));
        await(call.served()::isFullyReceived, Rule.T6_7, "the server receives the whole request " + call);
        bystander = call;
    }

    /** Lets the bystander complete while the subject is still in its state. */
    void finishBystander() throws InterruptedException {
        Call call = requireNonNull(bystander);
        call.resume();
        awaitEnd(call, cell.holdsSharedWindow() ? Rule.T8_6 : Rule.T3_9);
    }

    /** Sends the subject on a reused connection, where stacks tend to resend, and waits until its headers arrive. */
    Call sendSubject(Plan plan) throws InterruptedException {
        complete("warm-up", Rule.T7_1);
        if (!cell.protocol().isHttp2()) { // Over HTTP/2, the subject shares the bystander's connection.
            fixture.timeouts().pauseForPool();
        }
        Call call = start("subject", plan);
        await(call.served()::hasArrived, Rule.T7_1, "the server receives the request " + call);
        return call;
    }

    /**
     * Allows new calls to fail for a while, because no required rule says when a stack must stop using a connection.
     */
    void tolerateStaleConnection() {
        mayHaveStaleConnection = true;
    }

    /** Runs a call that the server responds to immediately. */
    Call complete(String name, Rule rule) throws InterruptedException {
        long deadline = System.nanoTime() + fixture.timeouts().longTimeout().toNanos();
        while (true) {
            Call call = start(name, Plan.holding(Hold.NONE));
            awaitEnd(call, rule);
            if (call.listener().failure().isEmpty() || !mayHaveStaleConnection || System.nanoTime() - deadline > 0) {
                return call;
            }
            call.tolerateFailure();
            fixture.timeouts().pauseForPool();
        }
    }

    void closeTransport() throws InterruptedException {
        checkFrames();
        isClosed = true;
        invoke(transport::close, Rule.T4_6, "close");
    }

    /** Calls a transport method on another thread, because it may hang. */
    void invoke(Runnable method, Rule rule, String name) throws InterruptedException {
        FutureTask<Boolean> task = new FutureTask<>(method, true);
        DaemonThread.start("tck-caller", task);
        try {
            task.get(fixture.timeouts().longTimeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            throw broken(rule, "expected " + name + "() not to throw, but it threw " + failed.getCause(), failed);
        } catch (TimeoutException hung) {
            throw broken(rule, "expected " + name + "() to return, but it blocked", hung);
        }
    }

    void awaitEnd(Call call, Rule rule) throws InterruptedException {
        await(
                call.listener()::isEnded,
                rule,
                "call " + call + " gets " + call.expected().description());
    }

    void awaitConnectionsClosed() throws InterruptedException {
        await(() -> server.openConnections() == 0, Rule.T4_6, "close() has closed all connections");
    }

    void await(BooleanSupplier condition, Rule rule, String expectation) throws InterruptedException {
        try {
            fixture.timeouts()
                    .await(
                            () -> condition.getAsBoolean() || calls.stream().anyMatch(Call::hasFailedUnexpectedly),
                            expectation);
        } catch (AssertionError timedOut) {
            checkInvariants(); // A broken invariant is the likely cause, and says more than the timeout.
            throw broken(rule, String.valueOf(timedOut.getMessage()), timedOut);
        }
        if (!condition.getAsBoolean()) {
            checkInvariants(); // Reports the failed call.
        }
    }

    /**
     * Gives the stack time for work that the test cannot observe, such as queueing a request. If the time is too short,
     * the cell tests a slightly earlier state, where the same invariants hold.
     */
    void settle() throws InterruptedException {
        pause(TIME_TO_SETTLE);
    }

    void pause(Duration time) throws InterruptedException {
        fixture.timeouts().pause(fixture.timeouts().scaled(time));
    }

    void checkInvariants() throws InterruptedException {
        checkFrames();
        for (Call call : calls) {
            Optional<Violation> found = Invariants.check(call, isolationRule(call));
            if (found.isPresent()) {
                String seen = "call " + call + ": " + found.get().what();
                Rule rule = found.get().rule();
                throw broken(
                        rule,
                        seen,
                        hints(rule, call),
                        new AssertionError(seen, call.listener().failure().orElse(null)));
            }
        }
    }

    /** Reports a frame that the server rejected. Stops once the transport is closed, which may cut a frame short. */
    private void checkFrames() {
        if (!isClosed
                && !server.protocolErrors().isEmpty()
                && fixture.factory().capabilities().contains(Capability.GRPC)) {
            String seen = "expected only valid HTTP/2 frames, but the transport sent an invalid one";
            throw broken(Rule.T8_14, seen, List.of(Rule.T8_14.hint()), new AssertionError(seen));
        }
    }

    /** Blames the refused withdrawal if a call ends as cancelled although the test has cancelled nothing. */
    private Rule isolationRule(Call call) {
        boolean isCancelled = call.listener()
                .failure()
                .filter(failure -> failure.kind() == Kind.CANCELLED)
                .isPresent();
        return isCancelled && call.wasWithdrawalRefused() && cell.event() != Event.CANCEL
                ? Rule.T4_7
                : cell.isolationRule(hasEventStarted);
    }

    /**
     * Starts two concurrent calls, because one call tests neither the second pooled connection nor the connection
     * limit.
     */
    void startConcurrentCalls() throws InterruptedException {
        Call first = startHeld("concurrent");
        await(first::hasArrivedOrEnded, Rule.T7_1, "the server receives the request " + first);
        Call second = startHeld("concurrent");
        if (cell.state() != State.QUEUED) {
            await(second::hasArrivedOrEnded, Rule.T7_1, "the server receives the request " + second);
            return;
        }
        fixture.timeouts().pauseForPool();
        if (second.served().hasArrived()
                && !first.listener().isEnded()
                && !second.served().connection().equals(first.served().connection())) {
            String seen = "expected one connection because maxConnectionsPerEndpoint is 1, but two were in use at once";
            String hint =
                    "does an exchange that ends early release a connection permit twice, or one that it never had?";
            throw broken(Rule.T7_1, seen, List.of(hint), new AssertionError(seen));
        }
    }

    private Call startHeld(String name) throws InterruptedException {
        Call call = start(name, Plan.holding(Hold.RESPONSE_HEADERS));
        if (mayHaveStaleConnection) {
            call.tolerateFailure();
        }
        return call;
    }

    private BrokenRuleError broken(Rule rule, String seen, Throwable cause) {
        return broken(rule, seen, hints(rule), cause);
    }

    private BrokenRuleError broken(Rule rule, String seen, List<String> hints, Throwable cause) {
        List<String> lines = new ArrayList<>();
        lines.add("in cell [" + cell + "], " + (hasEventStarted ? "" : "before the event, ") + seen);
        server.protocolErrors().stream().distinct().forEach(lines::add);
        lines.add("calls so far (the subject is the call under test, and the bystander runs next to it):");
        calls.stream().limit(MAX_SHOWN_CALLS).map(Call::progress).forEach(lines::add);
        return new BrokenRuleError(Set.of(rule), String.join("\n    ", lines), hints, "", cause);
    }

    private List<String> hints(Rule rule, Call call) {
        if (rule == Rule.T5_3 && call.wasWithdrawalRefused()) {
            return List.of(
                    rule.hint(), "does withdraw() mark the request as unsent even when it returns false (T4.7.2)?");
        }
        boolean hasOwnHint = rule == Rule.T5_3
                || rule == Rule.T6_1
                || !call.listener().violations().isEmpty();
        return hasOwnHint ? List.of(rule.hint()) : hints(rule);
    }

    /** Prefers the event's hint, because most rules' hints describe causes that simpler tests would find. */
    private List<String> hints(Rule rule) {
        if (rule == Rule.T4_6 || rule == Rule.T4_7) {
            return List.of(rule.hint());
        }
        if (!hasEventStarted) {
            return List.of();
        }
        return rule == Rule.T6_4
                ? List.of(
                        "a connection must stay usable whatever SETTINGS the server sends (T6.4.1)",
                        cell.event().hint())
                : List.of(cell.event().hint());
    }
}
