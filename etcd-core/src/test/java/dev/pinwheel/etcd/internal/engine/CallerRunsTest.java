package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.redirect;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.internal.client.CallerRunsTransport;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests blocking calls on a transport that can run them on the caller's thread (T2.8). */
class CallerRunsTest {
    private final ScriptedTransport script = new ScriptedTransport();
    private final CallerRunsTransport transport = new CallerRunsTransport(script);
    private final EtcdV2Client client = clientOf(transport, "a", "b", "c").build();

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void everyAttemptAndRedirect_runsOnTheCaller() {
        script.on("a", refuse()).on("b", reset()).on("c", redirect(307, "http://d:2379/v2/keys/foo"));
        script.on("d", bar("get"));

        assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");

        assertThat(script.hosts()).containsExactly("a", "b", "c", "d");
        assertThat(transport.callers()).hasSize(4).containsOnly(Thread.currentThread());
    }

    @Test
    void future_neverRunsOnTheCallersThread() {
        script.on("a", bar("get"));

        join(client.async().keys().get("/foo"));

        assertThat(transport.callers()).isEmpty();
    }

    @Test // E13
    void v3CallWithCallbackExecutor_readsNoResponseForOthers() {
        ScriptedEtcd etcd = new ScriptedEtcd();
        CallerRunsTransport shared = new CallerRunsTransport(etcd.transport());
        try (EtcdClient withExecutor = etcd.builder()
                        .transport(shared)
                        .callbackExecutor(Runnable::run)
                        .build();
                EtcdClient without = etcd.builder().transport(shared).build()) {
            withExecutor.kv().put("a", "1");
            withExecutor.kv().get("a");
            assertThat(shared.callers()).isEmpty();

            without.kv().get("a");
            assertThat(shared.callers()).containsExactly(Thread.currentThread());
        }
    }

    @Test
    void v2CallWithCallbackExecutor_stillRunsOnTheCaller() {
        script.on("a", bar("get"));
        try (EtcdV2Client withExecutor =
                clientOf(transport, "a").callbackExecutor(Runnable::run).build()) {
            withExecutor.keys().get("/foo");
        }
        assertThat(transport.callers()).containsExactly(Thread.currentThread());
    }

    @Test // F11
    void silentEndpoint_callTriesNextEndpoint() {
        script.on("a", silence()).on("b", bar("get"));
        try (EtcdV2Client impatient = warm(clientOf(transport, "a", "b").responseTimeout(Duration.ofMillis(100)))) {
            assertTakes(
                    100,
                    () -> assertThat(impatient.keys().get("/foo").node().value())
                            .isEqualTo("bar"));
        }
    }

    @Test // F12
    void deadline_endsTheCall() {
        script.on("a", silence());

        assertTakes(
                100,
                () -> assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(100))
                                .keys()
                                .set("/foo", "bar"))
                        .isInstanceOf(DeadlineExceededException.class));
    }

    @Test // E1
    void interrupt_endsTheCall_andKeepsTheFlag() {
        script.on("a", silence());
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        AtomicReference<Boolean> flag = new AtomicReference<>();
        Thread caller = start(() -> {
            try {
                client.keys().get("/foo");
            } catch (CallCancelledException cancelled) {
                thrown.set(cancelled);
                flag.set(Thread.currentThread().isInterrupted());
            }
        });

        await().until(() -> !script.sent().isEmpty());

        caller.interrupt();

        await().untilAsserted(() -> assertThat(flag.get()).isTrue());
        assertThat(thrown.get()).hasMessageContaining("its thread was interrupted");
        assertThat(script.hosts()).containsExactly("a");
    }
}
