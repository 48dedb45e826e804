package dev.pinwheel.etcd.tck.chapter;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.tck.certification.Settings;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Requests;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Runs batches of failing exchanges next to two healthy ones. One stays open throughout, like a watch. The other is
 * started during each batch, so it may get a connection that the batch has used.
 */
final class FailureBatches {
    private static final int AT_ONCE = 8;

    /**
     * The batch size if T7.1 is skipped. With the two healthy exchanges, it needs no more concurrency than other tests.
     */
    private static final int AT_ONCE_IF_LIMITED = 3;

    /**
     * The number of batches if each failure ends its connection, and so cannot trigger per-connection flood protection.
     */
    private static final int FEW = 4;

    /** Enough batches to exceed the 200 resets per connection that flood protection typically allows. */
    private static final int MANY = 32;

    /** An action on all exchanges of a batch. */
    @FunctionalInterface
    interface Step {
        void run(List<RecordingListener> exchanges) throws InterruptedException;
    }

    private final Fixture fixture;
    private final int atOnce;
    private final Transport transport;
    private final PathDrivenServer server;
    private final Rule isolation;
    private final String hint;
    private final List<RecordingListener> bystanders = new ArrayList<>();

    /**
     * Starts the server.
     *
     * @param isolation the rule that is broken if a healthy exchange fails
     * @param hint what to check then; empty for the hint of the rule
     */
    FailureBatches(Fixture fixture, Settings settings, Transport transport, Rule isolation, String hint) {
        this.fixture = fixture;
        this.atOnce = settings.skips().containsKey(Rule.T7_1) ? AT_ONCE_IF_LIMITED : AT_ONCE;
        this.transport = transport;
        this.server = new PathDrivenServer(fixture);
        this.isolation = isolation;
        this.hint = hint;
    }

    PathDrivenServer server() {
        return server;
    }

    /** Runs batches of requests that get the given response. */
    void play(PathDrivenServer.Response response, Supplier<RecordingListener> listeners, Step prepare, Step end)
            throws InterruptedException {
        play(fixture.isOverHttp2() ? MANY : FEW, server.uri(response), listeners, prepare, end);
    }

    /** Runs batches of requests whose connection attempts fail. */
    void playConnects(URI target, Step end) throws InterruptedException {
        play(FEW, target, fixture::unlimited, _ -> {}, end);
    }

    private void play(int batches, URI target, Supplier<RecordingListener> listeners, Step prepare, Step end)
            throws InterruptedException {
        Bystander watch = startBystander();
        for (int batch = 1; batch <= batches; batch++) {
            List<RecordingListener> exchanges = new ArrayList<>();
            while (exchanges.size() < atOnce) {
                exchanges.add(fixture.execute(transport, Requests.put(target, "value=x"), listeners.get()));
            }
            try {
                prepare.run(exchanges);
                Bystander call = startBystander();
                end.run(exchanges);
                call.finish();
                if (batch == batches || watch.listener().isEnded()) {
                    watch.finish();
                }
            } catch (AssertionError failed) {
                throw explain(failed, batch);
            }
        }
    }

    private record Bystander(RecordingListener listener, Semaphore mayEnd) {
        void finish() throws InterruptedException {
            mayEnd.release();
            listener.awaitBody("x");
        }
    }

    private Bystander startBystander() throws InterruptedException {
        Semaphore mayEnd = new Semaphore(0);
        RecordingListener listener = fixture.execute(transport, Requests.get(server.heldUntil(mayEnd)));
        bystanders.add(listener);
        listener.as("a healthy exchange that runs while many others fail").awaitHead();
        return new Bystander(listener, mayEnd);
    }

    /** Blames a failed bystander first, unless a listener has seen a violation, which names its own rule. */
    private AssertionError explain(AssertionError failed, int batch) {
        Optional<TransportException> failure = bystanders.stream()
                .flatMap(listener -> listener.failure().stream())
                .findFirst();
        if (failure.isEmpty() || !fixture.violations().isEmpty()) {
            return failed;
        }
        String seen = "expected a healthy exchange to be unaffected when up to " + batch * atOnce
                + " others failed or were cancelled, but it failed too: " + failure.get();
        return new BrokenRuleError(Set.of(isolation), hint, seen, failed);
    }
}
