package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Tests how a {@code Registration}, which keeps a key alive in etcd, handles a failed request. */
class RegistrationTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);
    private static final Executor OWN_THREAD = VirtualTime::start;
    private static final RandomGenerator LONG_PAUSES = new RandomGenerator() {
        @Override
        public long nextLong() {
            return 0;
        }

        @Override
        public long nextLong(long bound) {
            return Duration.ofMinutes(1).toNanos();
        }
    };

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @Test
    void closeDuringAFailingWrite_doesNotWaitForTheNextAttempt() {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        try (EtcdClient client = etcd.builder()
                .random(LONG_PAUSES)
                .responseTimeout(ScriptedClients.LONG)
                .build()) {
            Registration registration = client.leases().register(Put.of("a", "1"), Duration.ofSeconds(60));
            CompletableFuture<Void> sent = new CompletableFuture<>();
            // Intercept only the first Txn, because the registration may also read its key at any time.
            etcd.transport()
                    .onAny(request -> FakeMember.is(request, "Txn") && sent.complete(null)
                            ? new Reaction.Held(Headers.of(), "not of etcd", answered, true)
                            : etcd.answer(request));
            CompletableFuture<Void> update = CompletableFuture.runAsync(() -> registration.update("2"), OWN_THREAD);
            join(sent, MAX_WAIT);

            CompletableFuture<Void> closing = CompletableFuture.runAsync(registration::close, OWN_THREAD);
            assertThatThrownBy(() -> join(update, MAX_WAIT)).isInstanceOf(CompletionException.class);
            answered.complete(null);
            assertTakes(0, () -> join(closing, MAX_WAIT));
        }
        assertThat(etcd.store().entries()).isEmpty();
    }
}
