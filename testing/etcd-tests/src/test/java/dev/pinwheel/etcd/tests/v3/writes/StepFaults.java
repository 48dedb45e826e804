package dev.pinwheel.etcd.tests.v3.writes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.DiscardingListener;
import dev.pinwheel.etcd.tests.support.IdleExchange;
import dev.pinwheel.etcd.tests.support.InterceptingTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A transport that fails the nth request of a call, and optionally all requests after it. */
final class StepFaults extends InterceptingTransport {

    /** How the selected request fails. In every case, the client sees a lost connection. */
    enum Fault {
        LOST_RESPONSE,
        LATE_REQUEST,
        LOST_RESPONSE_THEN_OUTAGE,
        LATE_REQUEST_THEN_OUTAGE;

        boolean isLate() {
            return this == LATE_REQUEST || this == LATE_REQUEST_THEN_OUTAGE;
        }

        boolean hasOutage() {
            return this == LOST_RESPONSE_THEN_OUTAGE || this == LATE_REQUEST_THEN_OUTAGE;
        }
    }

    /** Tracks the state of one scheduled fault. */
    static final class Plan {
        private final Fault fault;
        private final String keys;
        private final AtomicInteger requestsBefore;
        private final CompletableFuture<Void> retried = new CompletableFuture<>();
        private volatile String method = "";
        private volatile Supplier<CompletableFuture<Void>> late = () -> CompletableFuture.completedFuture(null);

        private Plan(Fault fault, String keys, int requestsBefore) {
            this.keys = keys;
            this.fault = fault;
            this.requestsBefore = new AtomicInteger(requestsBefore);
        }

        /** Returns the failed request's gRPC method, or "" if the call finished before the fault was triggered. */
        String method() {
            return method;
        }

        /** Completes when the client sends a request during the outage. */
        CompletableFuture<Void> retried() {
            return retried;
        }

        /** Sends the delayed request, if there is one, and waits for etcd's response. */
        void deliver() {
            late.get().join();
        }
    }

    private static final Set<String> STEPS = Set.of("Range", "Put", "DeleteRange", "Txn", "LeaseGrant");

    private final AtomicReference<Plan> plan = new AtomicReference<>();
    private final AtomicReference<Runnable> beforeNext = new AtomicReference<>();

    StepFaults() {
        super(V3Clients.TRANSPORT);
    }

    /** Returns a client that lists the server under two hostnames, so that it has a second endpoint to retry on. */
    EtcdClient client(RealEtcdCommand etcd) {
        String url = etcd.endpoints().get(0).toString();
        return V3Clients.builder()
                .transport(this)
                .endpoints(url, url.replace("127.0.0.1", "localhost"))
                .livenessProbeAfter(Duration.ZERO)
                .quorumProbeInterval(Duration.ZERO)
                .build();
    }

    /** Schedules a fault after {@code requestsBefore} requests. {@code keys} is the key prefix that the call uses. */
    Plan plan(Fault fault, String keys, int requestsBefore) {
        plan.set(new Plan(fault, keys, requestsBefore));
        return plan.get();
    }

    /** Runs an action just before the client's next request is sent to etcd. */
    void beforeNext(Runnable action) {
        beforeNext.set(action);
    }

    void heal() {
        plan.set(null);
    }

    @Override
    protected void intercept(
            Transport real, HttpRequest request, ResponseListener listener, Consumer<ResponseListener> proceed) {
        if (!applyFault(real, request, listener)) {
            proceed.accept(listener);
        }
    }

    /** Applies the scheduled fault if it is due. Returns false if the caller should send the request normally. */
    private boolean applyFault(Transport transport, HttpRequest request, ResponseListener listener) {
        String method = request.uri().getPath().replaceAll(".*/", "");
        Plan now = STEPS.contains(method) ? plan.get() : null;
        Runnable action = STEPS.contains(method) ? beforeNext.getAndSet(null) : null;
        if (action != null) {
            action.run();
        }
        // Ignore reads of other keys, because an earlier, abandoned call may still be looking up its outcome.
        if (now == null
                || (method.equals("Range") && !new String(request.body().orElseThrow(), UTF_8).contains(now.keys))) {
            return false;
        }
        int before = now.requestsBefore.getAndDecrement();
        if (before == 0) {
            now.method = method;
            if (now.fault.isLate()) {
                now.late = () -> DiscardingListener.send(transport, request);
                fail(listener, CompletableFuture.completedFuture(null));
            } else {
                fail(listener, DiscardingListener.send(transport, request));
            }
        } else if (before < 0 && now.fault.hasOutage()) {
            fail(listener, CompletableFuture.completedFuture(null));
            now.retried.complete(null);
        } else {
            return false;
        }
        return true;
    }

    private static void fail(ResponseListener listener, CompletableFuture<Void> after) {
        listener.onStart(new IdleExchange());
        var _ = after.whenCompleteAsync((_, failure) -> listener.onFailure(
                new TransportException(TransportException.Kind.CONNECTION_LOST, false, "lost by the test", failure)));
    }
}
