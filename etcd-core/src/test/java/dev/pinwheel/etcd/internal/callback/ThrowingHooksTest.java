package dev.pinwheel.etcd.internal.callback;

import static dev.pinwheel.etcd.internal.client.CallbackSubscriber.subscribe;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests application callbacks that throw undeclared checked exceptions, as Kotlin and Lombok code can. */
public class ThrowingHooksTest {
    private final ScriptedTransport transport = new ScriptedTransport();
    private final IOException checked = new IOException("bad JSON");

    @SuppressWarnings({"unchecked", "DoNotCallSuggester"})
    public static <T extends Throwable> boolean raise(Throwable thrown) throws T {
        throw (T) thrown;
    }

    @Test
    public void curlListener_changesNothing() {
        transport.on("a", bar("get"));
        try (EtcdV2Client client =
                clientOf(transport, "a").curlListener(_ -> raise(checked)).build()) {
            assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }

    @Test
    public void redirectPolicy_refusesTheRedirect() {
        transport.on("a", ScriptedTransport.redirect(307, "http://b:2379/x"));
        try (EtcdV2Client client = clientOf(transport, "a")
                .redirectPolicy((_, _, _) -> raise(checked))
                .build()) {
            assertThatThrownBy(() -> client.keys().get("/foo")).hasMessageContaining("policy threw " + checked);
        }
    }

    @Test
    public void subscriber_isCancelledAndReported() {
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        Executor executor = task -> {
            // FutureTask swallows exceptions, so the handler sees only those that the client reports explicitly.
            Thread thread = runtime().threads("mine").newThread(new FutureTask<>(task, true));
            thread.setUncaughtExceptionHandler((_, thrown) -> reported.complete(thrown));
            thread.start();
        };
        AtomicInteger calls = new AtomicInteger();
        try (EtcdClient client =
                new ScriptedEtcd().builder().callbackExecutor(executor).build()) {
            client.kv().put("a1", "1");
            client.kv().put("a2", "2");
            var _ = subscribe(client.async().kv().scan(Get.prefix("a")), () -> {
                calls.incrementAndGet();
                raise(checked);
            });

            assertThat(join(reported, Duration.ofSeconds(10))).isSameAs(checked);
            assertThat(calls).hasValue(1);
        }
    }
}
