package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.abc;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silenceWhileConnecting;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static dev.pinwheel.etcd.internal.client.VirtualTime.otherThreads;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static dev.pinwheel.etcd.internal.client.VirtualTime.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests calls that are cut short by a deadline, an interrupt or closing the client (F12, E1, E8). */
class EndingTest {
    private final ScriptedTransport transport = new ScriptedTransport();

    @Test // F12
    void deadline_isThrown_withEarlierFailuresAttached() {
        transport.on("a", reset()).on("b", silence());
        try (EtcdV2Client client = clientOf(transport, "a", "b").build()) {
            DeadlineExceededException late = catchThrowableOfType(
                    DeadlineExceededException.class,
                    () -> client.withDeadline(Duration.ofMillis(200)).keys().get("/foo"));

            assertThat(late)
                    .hasMessage("GET /v2/keys/foo exceeded its 200 ms deadline (2 of 2 endpoints tried). Last attempt:"
                            + " http://b:2379: the call ended before a complete response arrived");
            assertThat(elapsed()).hasMillis(200);
            assertThat(late.getSuppressed()).hasSize(1);
            assertThat(late.getSuppressed()[0])
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("1. http://a:2379  the connection was lost");
        }
    }

    @Test // F12
    void deadlineOfTheBuilder_limitsEachCall() {
        transport.on("a", silence());
        try (EtcdV2Client client =
                clientOf(transport, "a").deadline(Duration.ofMillis(200)).build()) {
            assertTakes(
                    200,
                    () -> assertThatThrownBy(() -> client.keys().get("/foo"))
                            .isInstanceOf(DeadlineExceededException.class));
        }
    }

    @Test // F12
    void deadline_nextCallStartsAtAnotherEndpoint() {
        transport.on("a", silence()).on("b", bar("get"));
        try (EtcdV2Client client = abc(transport)) {
            EtcdV2Client hurried = client.withDeadline(Duration.ofMillis(200));
            assertTakes(
                    200,
                    () -> assertThatThrownBy(() -> hurried.keys().set("/foo", "bar"))
                            .isInstanceOf(DeadlineExceededException.class));

            assertThat(hurried.keys().get("/foo").endpoint()).isEqualTo(URI.create("http://b:2379"));
        }
    }

    @Test // E5
    void writeAfterDeadline_isUnknownUnlessNotSent() {
        transport.on("a", silence()).on("b", silenceWhileConnecting());
        try (EtcdV2Client client = abc(transport)) {
            EtcdV2Client hurried = client.withDeadline(Duration.ofMillis(100));

            assertThat(outcomeOfSet(hurried)).as("sent to a").isEqualTo(Outcome.UNKNOWN);
            assertThat(outcomeOfSet(hurried)).as("never sent to b").isEqualTo(Outcome.NOT_APPLIED);
        }
    }

    private static Outcome outcomeOfSet(EtcdV2Client client) {
        return catchThrowableOfType(
                        DeadlineExceededException.class, () -> client.keys().set("/foo", "bar"))
                .outcome();
    }

    @Test
    void veryLongTimes_doNotOverflow() {
        Duration ages = Duration.ofSeconds(Long.MAX_VALUE);
        transport.on("a", bar("get"));
        try (EtcdV2Client client =
                clientOf(transport, "a").responseTimeout(ages).build()) {
            EtcdV2Client patient = client.withDeadline(ages);

            assertThat(patient.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }

    @Test // E1
    void interrupt_endsTheCall_andKeepsTheFlag() {
        transport.on("a", silence());
        try (EtcdV2Client client = abc(transport)) {
            Waiter waiter = Waiter.on(client, c -> c.keys().set("/foo", "bar"));
            await().until(() -> !transport.sent().isEmpty());

            waiter.thread.interrupt();
            settle();

            assertThat(waiter.thrown())
                    .isInstanceOfSatisfying(
                            CallCancelledException.class,
                            cancelled -> assertThat(cancelled.outcome()).isEqualTo(Outcome.UNKNOWN))
                    .hasMessageContainingAll("because its thread was interrupted (", "Last attempt: http://a:2379: ");
            assertThat(waiter.flag).isTrue();
            assertThat(client.endpoints().get(0)).as("the pin stays").isEqualTo(URI.create("http://a:2379"));
        }
    }

    @Test // E1
    void interruptedThread_sendsNothing() {
        try (EtcdV2Client client = abc(transport)) {
            Thread.currentThread().interrupt();
            Throwable thrown = catchThrowable(() -> client.keys().set("/foo", "bar"));
            boolean flag = Thread.interrupted();

            assertThat(thrown)
                    .isInstanceOfSatisfying(
                            CallCancelledException.class,
                            cancelled -> assertThat(cancelled.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            assertThat(flag).isTrue();
            assertThat(transport.sent()).isEmpty();
        }
    }

    @Test
    void close_endsCallsInFlight() {
        transport.on("a", silence());
        EtcdV2Client client = abc(transport);
        Waiter waiter = Waiter.on(client, c -> c.keys().get("/foo"));
        await().until(() -> !transport.sent().isEmpty());

        client.close();
        settle();

        assertThat(waiter.thrown())
                .isInstanceOf(CallCancelledException.class)
                .hasMessageContaining("because the client was closed")
                .hasMessageEndingWith("Last attempt: http://a:2379");
        assertThat(transport.hosts()).as("no other endpoint is asked").containsExactly("a");
    }

    @Test // E8
    void closedClient_throwsAtOnce() {
        EtcdV2Client client = abc(transport);
        EtcdV2Client view = client.withDeadline(Duration.ofSeconds(1));
        client.close();
        client.close();

        for (Consumer<EtcdV2Client> use : java.util.List.<Consumer<EtcdV2Client>>of(
                c -> c.keys().get("/foo"), c -> c.setEndpoints("http://a:1"))) {
            assertThatThrownBy(() -> use.accept(client))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("closed");
            assertThatThrownBy(() -> use.accept(view)).isInstanceOf(IllegalStateException.class);
        }
        assertThat(transport.sent()).isEmpty();
    }

    @Test
    void closedView_leavesTheClientOpen() {
        transport.on("a", bar("get"));
        try (EtcdV2Client client = abc(transport)) {
            client.withDeadline(Duration.ofSeconds(1)).close();

            assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }

    @Test // F11
    void requestIsLateAtTheTransport_responseStillHasItsTime() {
        transport.onAny(_ -> {
            pass(ScriptedClients.SHORT.multipliedBy(3));
            return bar("get");
        });
        try (EtcdV2Client client = warm(clientOf(transport, "a").responseTimeout(ScriptedClients.SHORT))) {
            assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }

    @Test
    void close_leavesNoThread() {
        transport.on("a", silence());
        try (EtcdV2Client client = warm(clientOf(transport, "a").responseTimeout(ScriptedClients.SHORT))) {
            assertThatThrownBy(() -> client.keys().get("/foo")).isInstanceOf(ClusterException.class);
            assertThat(otherThreads()).contains("etcd-timer");
        }
        assertThat(otherThreads()).isEmpty();
    }

    /** Makes a blocking call on a new thread, and records its exception and interrupt flag. */
    private static final class Waiter {
        private final AtomicReference<Throwable> failure = new AtomicReference<>();
        private final AtomicBoolean flag = new AtomicBoolean();
        private final Thread thread;

        private Waiter(EtcdV2Client client, Consumer<EtcdV2Client> call) {
            thread = start(() -> {
                failure.set(catchThrowable(() -> call.accept(client)));
                flag.set(Thread.currentThread().isInterrupted());
            });
        }

        static Waiter on(EtcdV2Client client, Consumer<EtcdV2Client> call) {
            return new Waiter(client, call);
        }

        Throwable thrown() {
            return java.util.Objects.requireNonNull(failure.get());
        }
    }

    @Test // F15
    void silentEndpoint_usesOnlyItsShareOfTheDeadline() {
        transport.on("a", silence()).on("b", bar("get"));
        try (EtcdV2Client client = clientOf(transport, "a", "b").build()) {
            KeysResponse got = client.withDeadline(Duration.ofSeconds(4)).keys().get("/foo");

            assertThat(got.endpoint().getHost()).isEqualTo("b");
            assertThat(elapsed()).hasMillis(2_000);
        }
    }

    @Test // F15
    void writeThatWasSent_mayUseTheWholeDeadline() {
        transport.on("a", silence()).on("b", bar("set"));
        try (EtcdV2Client client = clientOf(transport, "a", "b").build()) {
            assertTakes(
                    300,
                    () -> assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(300))
                                    .keys()
                                    .set("/foo", "bar"))
                            .isInstanceOf(DeadlineExceededException.class)
                            .hasMessageContaining("outcome UNKNOWN"));
        }
        assertThat(transport.hosts()).containsExactly("a");
    }
}
