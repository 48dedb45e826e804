package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static dev.pinwheel.etcd.internal.client.VirtualTime.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.CallerRunsTransport;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which thread runs a blocking v3 call, and which outcome the call reports if it is interrupted. */
class WaitingThreadTest {

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final CallerRunsTransport transport = new CallerRunsTransport(etcd.transport());

    private EtcdClient client(boolean callerRuns) {
        return (callerRuns ? etcd.builder().transport(transport) : etcd.builder()).build();
    }

    @Test // T2.8
    void putWithTtl_runsBothCallsOnTheCaller() {
        try (EtcdClient client = client(true)) {
            client.kv().put(Put.of("a", "1").withTtl(Duration.ofMinutes(1)));

            assertThat(transport.callers()).hasSize(2).containsOnly(Thread.currentThread());
        }
    }

    @ParameterizedTest // F12
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void interruptedOnceWrite_isSettledWithoutItsCaller(boolean callerRuns, boolean isJoined) {
        try (EtcdClient client = client(callerRuns)) {
            Kv once =
                    isJoined ? client.kv().exactlyOnce().joined() : client.kv().exactlyOnce();
            once.put("guard", "is made");
            int before = transport.callers().size();
            Thread caller = Thread.currentThread();
            AtomicBoolean hasLeft = new AtomicBoolean();
            AtomicBoolean isSent = new AtomicBoolean();
            etcd.transport().onAny(request -> {
                Reaction response = etcd.answer(request);
                if (!isSent.getAndSet(true)) {
                    caller.interrupt();
                }
                return hasLeft.get() ? response : ScriptedTransport.silence();
            });

            CallCancelledException cancelled =
                    catchThrowableOfType(CallCancelledException.class, () -> once.put("a", "1"));
            hasLeft.set(true);

            assertThat(Thread.interrupted()).isTrue();
            assertThat(cancelled.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(join(cancelled.wasApplied())).isTrue();
            // Skip this check for batched puts, which may be sent by the thread that completed the previous put.
            if (!isJoined) {
                assertThat(transport.callers().size() > before).isEqualTo(callerRuns);
            }
            assertThat(client.kv().get("a").orElseThrow().version()).isEqualTo(1);
        }
    }

    @ParameterizedTest // F12
    @ValueSource(booleans = {true, false})
    void interruptedThread_sendsNoOnceWrite(boolean callerRuns) {
        try (EtcdClient client = client(callerRuns)) {
            Thread.currentThread().interrupt();

            CallCancelledException cancelled = catchThrowableOfType(
                    CallCancelledException.class,
                    () -> client.kv().exactlyOnce().put("a", "1"));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(cancelled.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(etcd.transport().sent()).isEmpty();
        }
    }

    @Test // F12
    void closeDuringAnElection_endsTheCall() {
        etcd.transport().onAny(_ -> grpcError(14, "etcdserver: no leader"));
        CompletableFuture<Void> allHaveFailed = new CompletableFuture<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void attemptFailed(EndpointEvent event) {
                if (event.endpoint().getHost().equals("c")) {
                    allHaveFailed.complete(null);
                }
            }
        };
        CompletableFuture<Put.Result> put;
        try (EtcdClient client = etcd.builder().listener(listener).build()) {
            put = client.async().kv().put("a", "1");
            join(allHaveFailed);
        }

        assertThatThrownBy(() -> join(put)).hasMessageContaining("the client was closed");
    }

    @Test // E13
    void executorThatRefusesTasks_onceWriteStillEnds() {
        Executor full = _ -> {
            throw new RejectedExecutionException("full");
        };
        try (EtcdClient client = etcd.builder().callbackExecutor(full).build()) {
            join(client.async().kv().exactlyOnce().put("a", "1"), Duration.ofSeconds(10));
        }
    }

    @ParameterizedTest // F12
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void interruptBeforeThePermit_onceWriteIsNotApplied(boolean callerRuns, boolean isJoined) {
        EtcdClient.Builder builder = etcd.builder().maxConcurrentCalls(1).responseTimeout(ScriptedClients.LONG);
        try (EtcdClient client = (callerRuns ? builder.transport(transport) : builder).build()) {
            Kv once =
                    isJoined ? client.kv().exactlyOnce().joined() : client.kv().exactlyOnce();
            once.put("guard", "is made");
            etcd.then(_ -> ScriptedTransport.silence());
            CompletableFuture<?> withPermit = client.async().kv().get("a");
            CompletableFuture<CallCancelledException> thrown = new CompletableFuture<>();
            Thread caller = start(() ->
                    thrown.complete(catchThrowableOfType(CallCancelledException.class, () -> once.put("a", "1"))));
            settle();

            caller.interrupt();

            Outcome outcome = join(thrown).outcome();
            withPermit.cancel(true);
            assertThat(outcome).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(client.kv().get("a")).isEmpty();
        }
    }
}
