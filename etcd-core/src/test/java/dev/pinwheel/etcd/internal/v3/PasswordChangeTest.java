package dev.pinwheel.etcd.internal.v3;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static dev.pinwheel.etcd.internal.client.VirtualTime.inBackground;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.otherThreads;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.ScriptedWatches;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a v3 client handles a changed password or token (K4.5, K4.6, K4.8). */
class PasswordChangeTest {
    private static final String LOGIN = "/etcdserverpb.Auth/Authenticate";
    private static final Reaction WRONG_PASSWORD =
            grpcError(3, "etcdserver: authentication failed, invalid user ID or password");

    private final RuntimeException unreadable = new IllegalStateException("cannot parse \"secret\"");
    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final List<Long> loginMillis = new CopyOnWriteArrayList<>();
    private final AtomicInteger asked = new AtomicInteger();
    private volatile String password = "old";
    private volatile Supplier<Credentials> vault = () -> new Credentials("ann", "old");

    PasswordChangeTest() {
        etcd.transport().onAny(this::react);
    }

    /** This fake server uses the password as the token, so changing the password invalidates the token. */
    private Reaction react(HttpRequest request) {
        if (request.uri().getPath().equals(LOGIN)) {
            loginMillis.add(elapsed().toMillis());
            return new String(request.body().orElseThrow(), ISO_8859_1).endsWith(password)
                    ? ok(("\0\0\0\0\5\022\003" + password).getBytes(ISO_8859_1))
                    : WRONG_PASSWORD;
        }
        if (request.uri().getPath().endsWith("Maintenance/Status")) {
            return ok(FakeWatches.status("3.6.17"));
        }
        return request.headers().first("Authorization").equals(Optional.of(password))
                ? etcd.answer(request)
                : grpcError(16, "etcdserver: invalid auth token");
    }

    private static Reaction ok(byte[] body) {
        return new Reaction.Grpc(body, Headers.of("grpc-status", "0"));
    }

    private EtcdClient client() {
        return etcd.builder()
                .deadline(Duration.ofSeconds(30))
                .credentialsFrom(() -> {
                    asked.incrementAndGet();
                    return vault.get();
                })
                .build();
    }

    @Test
    void wrongPassword_isTriedWithBackOffOfUpToFiveSeconds() {
        try (EtcdClient client =
                etcd.builder().random(longestPauses()).credentials("ann", "new").build()) {
            for (int millis = 0; millis < 17_000; millis += 10) {
                assertWrongPassword(client);
                pass(Duration.ofMillis(10));
            }
            assertThat(loginMillis)
                    .containsExactly(0L, 10L, 60L, 160L, 360L, 760L, 1_560L, 3_160L, 6_360L, 11_360L, 16_360L);

            password = "new";
            assertWrongPassword(client);
            pass(Duration.ofMillis(4_400));
            assertThat(client.kv().get("k")).isEmpty();
        }
    }

    @Test
    void successfulLogin_resetsTheBackOff() {
        password = "new";
        try (EtcdClient client = client()) {
            beginBackOff(client);
            password = "old";
            pass(Duration.ofSeconds(5));
            client.kv().get("k");

            password = "new";
            assertWrongPassword(client);
            assertWrongPassword(client);
            assertThat(loginMillis).hasSize(5);
        }
    }

    @Test
    void newCredentials_skipTheBackOff() {
        password = "new";
        try (EtcdClient client = client()) {
            beginBackOff(client);
            vault = () -> new Credentials("ann", "new");
            assertTakes(0, () -> client.kv().put("k", "v"));
        }
        assertThat(loginMillis).hasSize(3);
    }

    @Test
    void refusalByAnotherMember_delaysNoLoginOfCalls() {
        etcd.transport().onPath("c", LOGIN, WRONG_PASSWORD);
        try (EtcdClient client = client()) {
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> client.maintenance().defragment(URI.create("http://c:1")))
                        .isInstanceOf(RefusedException.class);
            }
            assertThat(etcd.transport().count("c", LOGIN)).isEqualTo(2);
            assertThat(client.kv().get("k")).isEmpty();
        }
    }

    @Test
    void slowSupplier_isAskedOnceForAllCallsOfALogin() {
        vault = () -> {
            pass(Duration.ofSeconds(9));
            return new Credentials("ann", password);
        };
        try (EtcdClient client = client()) {
            assertThat(asked).hasValue(0);
            for (String next : List.of("one", "two")) {
                password = next;
                assertTakes(
                        9_000,
                        () -> join(CompletableFuture.allOf(
                                Stream.generate(() -> client.async().kv().put("k", "v"))
                                        .limit(20)
                                        .toArray(CompletableFuture<?>[]::new))));
            }
        }
        assertThat(asked).hasValue(2);
    }

    @Test // E9
    void supplierThatThrows_isAnOutageWithThatCause() {
        try (EtcdClient client = client()) {
            vault = this::fail;
            assertThat(outage(client))
                    .hasCause(unreadable)
                    .hasMessageContaining("credentialsFrom")
                    .hasMessageNotContaining("secret")
                    .returns(Outcome.NOT_APPLIED, ClusterException::outcome);
            vault = () -> null;
            assertThat(outage(client)).cause().hasMessage("the supplier returned null");
            vault = () -> new Credentials("ann", "old");
            client.kv().put("k", "v");
        }
    }

    @Test
    void supplierThatBlocks_isInterruptedAfterTenSeconds() {
        vault = PasswordChangeTest::blockUntilInterrupted;
        try (EtcdClient client = client()) {
            assertTakes(10_000, () -> assertThat(outage(client)).hasCauseInstanceOf(TimeoutException.class));
            assertThat(supplierThreads()).isZero();
        }
        assertThat(loginMillis).isEmpty();
    }

    @Test
    void supplierThatIgnoresInterrupts_getsEightThreads() {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        vault = () -> {
            runtime().awaitEnd(released);
            return new Credentials("ann", "old");
        };
        try (EtcdClient client = client()) {
            for (int i = 0; i < 8; i++) {
                outage(client);
            }
            assertThat(outage(client)).cause().hasMessageContaining("8 earlier calls");
            assertThat(supplierThreads()).isEqualTo(8);
            released.complete(true);
            assertThat(supplierThreads()).isZero();
            client.kv().put("k", "v");
        }
    }

    @Test
    void close_whileSupplierBlocks_endsCallAndSupplier() {
        vault = PasswordChangeTest::blockUntilInterrupted;
        EtcdClient client = client();
        CompletableFuture<?> call = inBackground(() -> client.kv().get("k"));
        assertTakes(0, () -> {
            client.close();
            assertThatThrownBy(() -> join(call)).cause().isInstanceOf(CallCancelledException.class);
        });
        assertThat(supplierThreads()).isZero();
    }

    @Test
    void waitingLock_outlastsAFailingSupplier() {
        vault = this::fail;
        try (EtcdClient client = client()) {
            CompletableFuture<Lock> lock = inBackground(() -> client.locks().acquire("job"));
            pass(Duration.ofMinutes(1));
            assertThat(lock).isNotDone();
            assertThat(asked).hasValueGreaterThan(1);
        }
    }

    @Test
    void mirror_outlastsAFailingSupplier() throws InterruptedException {
        byte[] refusal = FakeWatches.refused("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
        try (EtcdClient client = client();
                Mirror mirror = client.kv().mirror(KeyRange.key("a"))) {
            vault = this::fail;
            password = "new";
            ScriptedWatches.requested(etcd).send(refusal);
            ScriptedStream second = ScriptedWatches.requested(etcd);
            vault = () -> new Credentials("ann", "new");
            second.send(refusal);

            assertThat(ScriptedWatches.requested(etcd).request().headers().first("Authorization"))
                    .contains("new");
            assertThat(asked).hasValue(3);
            assertThat(mirror.entries()).isEmpty();
        }
    }

    @Test
    void passwordOfUserWithoutOne_isAWrongPassword() {
        etcd.transport()
                .onPath(
                        "a",
                        LOGIN,
                        grpcError(2, "auth: authentication failed, password was given for no password user"));
        try (EtcdClient client = client()) {
            assertThat(catchThrowableOfType(RefusedException.class, () -> client.awaitAvailable(Duration.ofMinutes(1))))
                    .hasMessageContaining("This user has no password")
                    .returns(RefusedException.Reason.WRONG_PASSWORD, RefusedException::reason);
        }
    }

    @Test
    void refusedToken_isReplacedWithoutALogin() {
        List<String> tokens = List.of("expired", "old\n", "new");
        try (EtcdClient client = etcd.builder()
                .credentials("ann", "old")
                .tokenFrom(() -> tokens.get(asked.getAndIncrement()))
                .build()) {
            client.kv().put("k", "1");
            client.kv().put("k", "2");
            assertThat(asked).hasValue(2);

            password = "new";
            client.kv().put("k", "3");
        }
        assertThat(loginMillis).isEmpty();
    }

    @Test // E9
    void secondRefusedToken_isAWrongPassword() {
        try (EtcdClient client = etcd.builder()
                .tokenFrom(() -> "secret" + asked.incrementAndGet())
                .build()) {
            assertThat(catchThrowableOfType(
                            RefusedException.class, () -> client.kv().put("k", "v")))
                    .hasMessageContaining("tokenFrom")
                    .hasMessageNotContaining("secret")
                    .returns(RefusedException.Reason.WRONG_PASSWORD, RefusedException::reason)
                    .returns(Outcome.NOT_APPLIED, RefusedException::outcome);
        }
        assertThat(asked).hasValue(2);
    }

    @Test
    void watch_whoseNextTokenIsRefusedToo_ends() throws InterruptedException {
        try (EtcdClient client = etcd.builder().tokenFrom(() -> "old").build();
                Watcher watcher = client.kv().watch(KeyRange.key("a"))) {
            password = "new";
            ScriptedWatches.requested(etcd)
                    .send(FakeWatches.refused(
                            "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token"));

            assertThat(catchThrowableOfType(RefusedException.class, () -> watcher.next(Duration.ofMinutes(1))))
                    .returns(RefusedException.Reason.WRONG_PASSWORD, RefusedException::reason);
        }
    }

    @ParameterizedTest // E9
    @NullSource
    @ValueSource(strings = {" ", "secret\nsecret", "secret\u00e9"})
    void unusableToken_isAFailureOfTheSupplier(String token) {
        try (EtcdClient client = etcd.builder().tokenFrom(() -> token).build()) {
            assertThat(outage(client)).cause().hasMessageNotContaining("secret");
        }
    }

    /**
     * Makes three calls with a wrong password. The login backoff starts after the second failure, so the third call
     * fails without attempting a login.
     */
    private void beginBackOff(EtcdClient client) {
        for (int i = 0; i < 3; i++) {
            assertWrongPassword(client);
        }
        assertThat(loginMillis).hasSize(2);
    }

    private static void assertWrongPassword(EtcdClient client) {
        assertThat(catchThrowableOfType(
                        RefusedException.class, () -> client.kv().get("k")))
                .returns(RefusedException.Reason.WRONG_PASSWORD, RefusedException::reason);
    }

    private static ClusterException outage(EtcdClient client) {
        return catchThrowableOfType(ClusterException.class, () -> client.kv().put("k", "v"));
    }

    private static long supplierThreads() {
        return otherThreads().stream()
                .filter(name -> name.contains("etcd-credentials"))
                .count();
    }

    private Credentials fail() {
        throw unreadable;
    }

    private static Credentials blockUntilInterrupted() {
        while (!Thread.currentThread().isInterrupted()) {
            runtime().park(ClientRuntime.FOREVER);
        }
        return new Credentials("ann", "old");
    }

    private static RandomGenerator longestPauses() {
        return new RandomGenerator() {
            @Override
            public long nextLong() {
                return 0;
            }

            @Override
            public long nextLong(long bound) {
                return bound - 1;
            }
        };
    }
}
