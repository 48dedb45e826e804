package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.WatchScripts.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.SrvDiscovery;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import dev.pinwheel.etcd.v3.EtcdClient;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that keys and names, which may come from an application's users, cannot forge lines in its log. */
class ControlCharactersTest {
    private static final String TEXT = "a\nWARNING forged\u001b[31m";
    private static final String PRINTED = "a.WARNING forged.[31m";

    private final ScriptedTransport transport = new ScriptedTransport();
    private final EtcdV2Client v2 = ScriptedClients.abc(transport);
    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient v3 = etcd.client();

    @AfterEach
    void close() {
        v2.close();
        v3.close();
    }

    @Test
    void v2Watch_makesItsKeyPrintable() {
        transport.on("a", refused(400, 401, 2_000), refused(404, 100, 2_001));

        Watcher watcher = v2.keys().watcher("/" + TEXT, WatchOptions.after(7));
        assertPrintable(watcher::next); // The log has the same text as this gap.
        watcher.close();
        assertPrintable(watcher::next);
    }

    @Test
    void invalidV2Argument_isMadePrintable() {
        assertPrintable(() -> v2.keys().get("/../" + TEXT));
        assertPrintable(() -> v2.keys().set("/" + TEXT + "/0/members/1/attributes", ""));
        assertPrintable(() -> v2.keysAt(TEXT));
        assertPrintable(() -> v2.members().remove(TEXT));
        assertPrintable(() -> RawRequest.get("/" + TEXT));
        assertPrintable(() -> RawRequest.of(TEXT, "/"));
    }

    @Test
    void invalidDiscoveryName_isMadePrintable() {
        assertPrintable(() -> SrvDiscovery.under(TEXT));
        assertPrintable(() -> SrvDiscovery.under("example.test").withServiceName(TEXT));
    }

    @Test
    void invalidMemberArgument_isMadePrintable() {
        assertPrintable(() -> v3.members().remove(TEXT));
        assertPrintable(() -> v3.members().add(TEXT));
    }

    @Test
    void lockWithUnrelatedKey_makesItsNamePrintable() {
        v3.kv().put(TEXT + "/data", "");

        assertPrintable(() -> v3.locks().acquire(TEXT));
    }

    @Test
    void rejectedLogin_makesTheUserNamePrintable() {
        etcd.then(_ -> grpcError(3, "etcdserver: user name is empty"))
                .then(_ -> grpcError(3, "etcdserver: authentication failed, invalid user ID or password"));

        try (EtcdClient stranger = etcd.builder().credentials(TEXT, "wrong").build()) {
            assertPrintable(() -> stranger.kv().get("key"));
        }
    }

    /** Also checks the causes, because a log prints them. */
    private static void assertPrintable(ThrowingCallable call) {
        Throwable thrown = catchThrowable(call);
        assertThat(thrown).hasMessageContaining(PRINTED);
        for (Throwable failure = thrown; failure != null; failure = failure.getCause()) {
            assertThat(failure).hasMessageNotContainingAny("\nWARNING", "\u001b");
        }
    }
}
