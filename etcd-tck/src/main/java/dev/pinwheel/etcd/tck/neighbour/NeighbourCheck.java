package dev.pinwheel.etcd.tck.neighbour;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.neighbour.Neighbour.AbandonMode;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.PausingLink;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Has neighbours abandon their exchanges while a bystander uses the same transport. Finally, delays part of a large
 * response, so that it arrives long after its exchange was cancelled.
 *
 * <p>Only a hang reaches a timeout here, and the transport may use as many connections as it likes.
 */
public final class NeighbourCheck {
    /** The rules that the bystander and its neighbours rely on. */
    public static final Set<Rule> RULES =
            Set.of(Rule.T2_4, Rule.T3_7, Rule.T4_4, Rule.T8_3, Rule.T8_4, Rule.T8_6, Rule.T8_9);

    private static final String HINT = "can an interrupt stop a write in the middle of a frame?"
            + " Does a late frame for a cancelled stream close the connection?";

    private static final int MOMENTS = 25;
    private static final int LARGE = 1_000_000;
    private static final Duration NOT_READING = Duration.ofMillis(10);

    /** Some stacks remember a cancelled stream for one second. */
    private static final Duration PAUSE = Duration.ofMillis(1_300);

    private static final int PARTS_IN_PAUSE = 10;

    /** A sample takes about two seconds, so only a call that hangs reaches this limit. */
    private static final int MAX_LONG_TIMEOUTS = 4;

    private final Fixture fixture;
    private final PausingLink link;
    private final RawServer server;
    private final Transport transport;

    public NeighbourCheck(Fixture fixture) throws IOException {
        this.fixture = fixture;
        this.link = new PausingLink(fixture.closing(new EchoServer()).address());
        this.server = fixture.plain(link);
        this.transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
    }

    /** Runs one sample, and throws a {@link BrokenRuleError} if the bystander is disturbed. */
    public void run(List<Neighbour> neighbours) throws InterruptedException {
        FutureTask<Void> task = new FutureTask<>(() -> {
            playSample(neighbours);
            return null;
        });
        DaemonThread.start("tck-bystander", task);
        try {
            task.get(MAX_LONG_TIMEOUTS * fixture.timeouts().longTimeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException hung) {
            throw broken("expected execute(), send() and cancel() to return, but one of them blocked", hung);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof AssertionError disturbed) {
                throw broken(String.valueOf(disturbed.getMessage()), disturbed);
            }
            throw new IllegalStateException("the sample has ended with " + failed.getCause(), failed);
        } finally {
            task.cancel(true);
        }
    }

    private static BrokenRuleError broken(String seen, Throwable cause) {
        return new BrokenRuleError(Set.of(Rule.T4_4), HINT, seen, cause);
    }

    private void playSample(List<Neighbour> neighbours) throws InterruptedException {
        Bystander bystander = new Bystander(server, transport, fixture);
        bystander.work();
        workBeside(neighbours, bystander);
        giveUpDuringPause(neighbours.get(0).abandonMode(), bystander);
        bystander.work();
        bystander.finish();
    }

    private void workBeside(List<Neighbour> neighbours, Bystander bystander) throws InterruptedException {
        List<Future<?>> running = new ArrayList<>();
        try {
            for (Neighbour neighbour : neighbours) {
                FutureTask<Void> task = new FutureTask<>(() -> {
                    play(neighbour);
                    return null;
                });
                running.add(task);
                DaemonThread.start("tck-neighbour", task);
            }
            while (!running.stream().allMatch(Future::isDone)) {
                bystander.work();
            }
            for (Future<?> task : running) {
                task.get();
            }
        } catch (ExecutionException failed) {
            throw new AssertionError("in an exchange that the test cancels: " + failed.getCause(), failed.getCause());
        } finally {
            running.forEach(task -> task.cancel(true));
        }
    }

    private void play(Neighbour neighbour) throws InterruptedException {
        EchoCall call = EchoCall.of(server, neighbour.requestBytes(), neighbour.responseBytes());
        for (int moment = 0; moment < MOMENTS; moment++) {
            Caller caller = start(call, neighbour.abandonMode());
            // Up to 6 ms, but mostly much less, because a small exchange on loopback is that quick.
            fixture.timeouts().pause(Duration.ofNanos(10_000L * moment * moment));
            giveUp(caller, neighbour.abandonMode());
            caller.listener().as("an exchange that its caller aborted").awaitEnd();
            expect(
                    call.response().startsWith(caller.listener().body()),
                    "expected a cancelled exchange to deliver a prefix of its response,"
                            + " but it delivered different bytes");
        }
    }

    private void giveUpDuringPause(AbandonMode abandonMode, Bystander bystander) throws InterruptedException {
        link.pauseAfter(LARGE / 10);
        Caller caller = start(EchoCall.of(server, 0, LARGE), abandonMode);
        caller.listener().awaitUntil(link::hasPaused, "the server sends a large response");
        giveUp(caller, abandonMode);
        for (int i = 0; i < PARTS_IN_PAUSE; i++) {
            fixture.timeouts().pause(PAUSE.dividedBy(PARTS_IN_PAUSE));
            bystander.sendPart();
        }
        link.resume();
        caller.listener()
                .as("an exchange that its caller aborted while the network was stalled")
                .awaitEnd();
    }

    private Caller start(EchoCall call, AbandonMode abandonMode) throws InterruptedException {
        return Caller.start(
                call.request(), abandonMode == AbandonMode.STOPS_READING ? 1 : Long.MAX_VALUE, transport, fixture);
    }

    private void giveUp(Caller caller, AbandonMode abandonMode) throws InterruptedException {
        switch (abandonMode) {
            case CANCELS -> caller.listener().cancel();
            case IS_INTERRUPTED -> caller.thread().interrupt();
            case STOPS_READING -> {
                fixture.timeouts().pause(NOT_READING);
                caller.listener().cancel();
            }
        }
    }
}
