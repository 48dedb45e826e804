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
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A guest's recursive read of a namespace root may take two requests, but must fail like any other read. */
class GuestReadsTest {
    private static final Reaction DENIED = WatchScripts.refused(401, 110, 0);

    private final ScriptedTransport transport = new ScriptedTransport();

    @AutoClose
    private final EtcdV2Client client = clientOf(transport, "a").build();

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

    private void assertCancelledDuringRequest(int number) {
        CompletableFuture<KeysResponse> read = readRoot();
        transport.settle();
        assertThat(transport.sent()).hasSize(number);

        read.thenApply(KeysResponse::node).cancel(true);

        assertFailsWith(CallCancelledException.class, read);
    }

    private CompletableFuture<KeysResponse> readRoot() {
        return client.async().keys().namespace("/app").get("/", GetOptions.recursive());
    }

    private void assertFailsWith(Class<?> type, CompletableFuture<?> read) {
        transport.settle();
        assertThat(read).isDone();
        assertThat(read.handle((response, failure) -> failure).join()).isInstanceOf(type);
    }
}
