package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guest's recursive read of a namespace root may take two requests, but must fail like any other read. */
class GuestReadsTest {
    private static final Reaction DENIED = WatchScripts.refused(401, 110, 0);

    private final ScriptedTransport transport = new ScriptedTransport();
    private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();

    @AutoClose
    private final EtcdV2Client client =
            clientOf(transport, "a").callbackExecutor(callbacks::add).build();

    @Test
    void derivedFuture_cancelledDuringFirstRequest_failsTheRead() {
        transport.on("a", silence());
        assertCancelledDuringRequest(1);
    }

    @Test
    void derivedFuture_cancelledDuringFallback_failsTheRead() {
        transport.on("a", DENIED, silence());
        assertCancelledDuringRequest(2);
    }

    @Test
    void read_deniedTwice_failsWithUnwrappedException() {
        transport.on("a", DENIED);

        assertFailsWith(KeysException.class, readRoot());
        assertThat(transport.sent()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void read_cancelledOrClosedWhileDenialIsQueued_skipsFallback(boolean closes) {
        transport.on("a", DENIED);
        CompletableFuture<KeysResponse> read = readRoot();
        transport.settle();
        assertThat(read).isNotDone();

        if (closes) {
            client.close();
        } else {
            read.thenApply(KeysResponse::node).cancel(true);
        }

        assertFailsWith(KeysException.class, read);
        assertThat(transport.sent()).hasSize(1);
    }

    private void assertCancelledDuringRequest(int number) {
        CompletableFuture<KeysResponse> read = readRoot();
        runCallbacks();
        assertThat(transport.sent()).hasSize(number);

        read.thenApply(KeysResponse::node).cancel(true);

        assertFailsWith(CallCancelledException.class, read);
    }

    private void runCallbacks() {
        transport.settle();
        while (!callbacks.isEmpty()) {
            callbacks.remove().run();
            transport.settle();
        }
    }

    private CompletableFuture<KeysResponse> readRoot() {
        return client.async().keys().namespace("/app").get("/", GetOptions.recursive());
    }

    private void assertFailsWith(Class<?> type, CompletableFuture<?> read) {
        runCallbacks();
        assertThat(read).isDone();
        assertThat(read.handle((_, failure) -> failure).join()).isInstanceOf(type);
    }
}
