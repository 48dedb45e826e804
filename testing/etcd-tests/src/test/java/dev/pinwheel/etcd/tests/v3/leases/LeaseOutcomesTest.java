package dev.pinwheel.etcd.tests.v3.leases;

import static dev.pinwheel.etcd.Outcome.NOT_APPLIED;
import static dev.pinwheel.etcd.Outcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Headers;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.tests.support.LossyTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lock.Elections.Leadership;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the outcome that a failed lease, lock or election method reports. The outcome must account for every request
 * that the method sent.
 */
class LeaseOutcomesTest {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final String GRANT = "Lease/LeaseGrant";
    private static final String REVOKE = "Lease/LeaseRevoke";
    private static final String TXN = "KV/Txn";
    private static final Fault REFUSAL = Fault.status(7, "etcdserver: permission denied");

    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
    private final EtcdClient client =
            V3Clients.builder().endpoints(etcd.endpoints()).build();

    @BeforeEach
    void connect() {
        client.kv().put("me", "old");
    }

    @AfterEach
    void close() {
        etcd.faults().clear();
        client.close();
        etcd.close();
    }

    static Stream<Arguments> requests() {
        return Stream.of(
                row("grant", GRANT, etcd -> () -> etcd.leases().grant(TTL).close()),
                row(
                        "grantOnce",
                        GRANT,
                        etcd -> () -> etcd.leases().revoke(etcd.leases().grantOnce(TTL))),
                row("register", GRANT, etcd -> () -> register(etcd).close()),
                row("register", "KV/(Txn|Put)", etcd -> () -> register(etcd).close()),
                row("acquire", GRANT, etcd -> () -> etcd.locks().acquire("a").close()),
                row("acquire", TXN, etcd -> () -> etcd.locks().acquire("a").close()),
                row(
                        "campaign",
                        TXN,
                        etcd -> () -> etcd.elections().campaign("a", "me").close()),
                row(
                        "tryAcquire",
                        TXN,
                        etcd -> () ->
                                etcd.locks().tryAcquire("a", TTL).orElseThrow().close()),
                row("whileHeld", TXN, etcd -> () -> etcd.locks().whileHeld("a", _ -> true)),
                row("lead", TXN, etcd -> () -> etcd.elections().lead("a", "me", _ -> {})),
                row("revoke", REVOKE, etcd -> {
                    long id = etcd.leases().grantOnce(TTL);
                    return () -> etcd.leases().revoke(id);
                }),
                row("update", "KV/(Txn|Put)", etcd -> {
                    Registration me = register(etcd);
                    return () -> me.update("2");
                }),
                row("proclaim", TXN, etcd -> {
                    Leadership leader = etcd.elections().campaign("a", "me");
                    return () -> leader.proclaim("2");
                }));
    }

    private static Arguments row(String method, String request, Function<EtcdClient, ThrowingCallable> prepare) {
        return Arguments.of(method, request, prepare);
    }

    @ParameterizedTest(name = "{0} at {1}")
    @MethodSource("requests")
    void refusal_isNotApplied(String method, String request, Function<EtcdClient, ThrowingCallable> prepare) {
        ThrowingCallable call = prepare.apply(client);
        always(request, REFUSAL);
        assertOutcome(NOT_APPLIED, call);
    }

    @ParameterizedTest(name = "{0} at {1}")
    @MethodSource("requests")
    void refusal_afterALostResponse_isUnknown(
            String method, String request, Function<EtcdClient, ThrowingCallable> prepare) {
        try (EtcdClient repeating = withTwoEndpoints()) {
            ThrowingCallable call = prepare.apply(repeating);
            once(request, Fault.resetAfterApplying());
            always(request, REFUSAL);
            assertOutcome(UNKNOWN, call);
        }
    }

    @Test
    void grant_afterALostResponse_revokesItsLeaseAndKeepsAnother() {
        once(GRANT, Fault.resetAfterApplying());
        try (EtcdClient repeating = withTwoEndpoints();
                var lease = repeating.leases().grant(TTL)) {
            await().until(() -> client.leases().list(), List.of(lease.id())::equals);
            assertThat(etcd.journal().applied(named(GRANT))).hasSize(2);
        }
    }

    @Test
    @Tag("real-time")
    void invalidRenewals_areTheReasonOfTheLoss() {
        CompletableFuture<String> loss = new CompletableFuture<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void leaseLost(long id, Duration ttl, String reason) {
                loss.complete(reason);
            }
        };
        byte[] emptyMessage = new byte[5];
        always("Lease/LeaseKeepAlive", Fault.answer(200, Headers.of("content-type", "application/grpc"), emptyMessage));
        try (EtcdClient listening = V3Clients.builder()
                        .endpoints(etcd.endpoints())
                        .listener(listener)
                        .build();
                var _ = listening.leases().grant(Duration.ofSeconds(2))) {
            assertThat(loss)
                    .succeedsWithin(Duration.ofSeconds(20))
                    .asString()
                    .contains("the renewal response was invalid");
        }
    }

    @Test
    void register_interruptedAfterItsWrite_isUnknown() {
        always("KV/(Txn|Put)", Fault.stallAfterApplying());
        Thread caller = Thread.currentThread();
        CompletableFuture<Void> interrupt = whenWritten("new", 1, caller::interrupt);
        Throwable thrown = catchThrowable(
                () -> client.leases().register(Put.of("new", "1"), TTL).close());
        assertThat(Thread.interrupted()).isTrue();
        interrupt.join();
        assertThat(((EtcdException) thrown).outcome()).isEqualTo(UNKNOWN);
        await().until(() -> client.leases().list(), List::isEmpty);
    }

    @Test
    void update_closedWithoutAResponse_isUnknown() {
        Registration me = register(client);
        always("KV/(Txn|Put)", Fault.stallAfterApplying());
        CompletableFuture<Void> update = CompletableFuture.runAsync(() -> me.update("2"));
        await().until(() -> client.kv().get("me").orElseThrow().value().equals("2"));
        me.close();
        assertThat(catchThrowable(update::join).getCause())
                .isInstanceOfSatisfying(
                        EtcdException.class,
                        closed -> assertThat(closed.outcome()).isEqualTo(UNKNOWN));
    }

    @Test
    void proclaim_appliedBeforeTheLoss_isUnknown() {
        LossyTransport lossy = new LossyTransport("jdk");
        try (EtcdClient repeating =
                V3Clients.builder().transport(lossy).endpoints(twoEndpoints()).build()) {
            Leadership leader = repeating.elections().campaign("a", "me");
            lossy.loseResponse(() -> client.kv().delete(Delete.prefix("a/")));
            assertOutcome(UNKNOWN, () -> leader.proclaim("2"));
        }
    }

    @Test
    void acquire_thatCannotRemoveItsKey_isUnknown() {
        client.kv().put("a/data", "1");
        assertOutcome(NOT_APPLIED, () -> client.locks().acquire("a").close());
        always(REVOKE, REFUSAL);
        assertOutcome(UNKNOWN, () -> client.locks().acquire("a").close());
    }

    @Test
    void acquire_interruptedInTheQueue_isNotApplied() {
        try (Lock _ = client.locks().acquire("a")) {
            Thread caller = Thread.currentThread();
            CompletableFuture<Void> interrupt = whenWritten("a/", 2, caller::interrupt);
            assertOutcome(NOT_APPLIED, () -> client.locks().acquire("a").close());
            assertThat(Thread.interrupted()).isTrue();
            interrupt.join();
            await().until(() -> client.leases().list().size() == 1);
        }
    }

    @Test
    void whileHeld_lostDuringTheJob_isUnknown() {
        assertOutcome(
                UNKNOWN,
                () -> client.locks().whileHeld("a", _ -> {
                    client.kv().delete(Delete.prefix("a/"));
                    return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                }));
    }

    @Test
    void whileHeld_lossFoundByTheRelease_isUnknown() {
        always("Watch/Watch", Fault.stallBeforeHead());
        assertOutcome(
                UNKNOWN, () -> client.locks().whileHeld("a", _ -> client.kv().delete(Delete.prefix("a/"))));
    }

    @Test
    void lead_refusedAfterAJobHasRun_isUnknown() {
        assertOutcome(
                UNKNOWN,
                () -> client.elections().lead("a", "me", _ -> {
                    always(GRANT, REFUSAL);
                    client.kv().delete(Delete.prefix("a/"));
                    new CountDownLatch(1).await();
                }));
    }

    @Test
    void lead_interruptedDuringTheJob_isUnknown() {
        assertOutcome(
                UNKNOWN,
                () -> client.elections().lead("a", "me", _ -> {
                    throw new InterruptedException();
                }));
    }

    private static Registration register(EtcdClient client) {
        return client.leases().register(Put.of("me", "1"), TTL);
    }

    private CompletableFuture<Void> whenWritten(String prefix, int keys, Runnable action) {
        return CompletableFuture.runAsync(() -> {
            await().until(() -> client.kv().get(Get.prefix(prefix)).count() == keys);
            action.run();
        });
    }

    private EtcdClient withTwoEndpoints() {
        return V3Clients.builder().endpoints(twoEndpoints()).build();
    }

    /** Returns two URLs for the same member, so that the client has a second endpoint to retry on. */
    private String[] twoEndpoints() {
        String endpoint = etcd.endpoints().get(0).toString();
        return new String[] {endpoint, endpoint.replace("127.0.0.1", "localhost")};
    }

    private void always(String request, Fault fault) {
        etcd.faults().always().matching(named(request)).inject(fault);
    }

    private void once(String request, Fault fault) {
        etcd.faults().next(1).matching(named(request)).inject(fault);
    }

    private static Requests named(String pattern) {
        return Requests.any().with(request -> request.path().matches("/etcdserverpb." + pattern));
    }

    private static void assertOutcome(Outcome expected, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        EtcdException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(expected));
    }
}
