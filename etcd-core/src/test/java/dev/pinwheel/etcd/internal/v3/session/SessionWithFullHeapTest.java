package dev.pinwheel.etcd.internal.v3.session;

import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.FullHeap;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lease.Session.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A session that runs out of memory while it ends still tells its listeners, once there is room. */
class SessionWithFullHeapTest {
    @Test
    void closeThatCannotBeAnnouncedYet_isAnnouncedLater() {
        AtomicBoolean isFull = new AtomicBoolean();
        List<State> seen = new ArrayList<>();
        try (EtcdClient client = new ScriptedEtcd().client()) {
            ManagedSession session = open(client);
            session.listen(state -> {
                if (isFull.get()) {
                    throw new OutOfMemoryError("of the test");
                }
                seen.add(state);
            });

            isFull.set(true);
            session.discard();
            pass(Duration.ofSeconds(1));
            isFull.set(false);
            pass(Duration.ofSeconds(1));

            assertThat(seen).containsExactly(State.ALIVE, State.CLOSED);
        }
    }

    @Test
    void internalErrorWhileTheHeapIsFull_closesTheSessionLater() {
        String output = ChildJvm.of(FailingSession.class)
                .options("-Xmx24m", "-XX:+UseSerialGC", "-XX:-UseTLAB", "-XX:MarkSweepDeadRatio=0")
                .run()
                .stdout();

        assertThat(output.strip()).isEqualTo("CLOSED");
    }

    private static ManagedSession open(EtcdClient client) {
        return ((SessionHandle) client.leases().openSession(Duration.ofHours(1))).managedSession();
    }

    /** Throws in a session's mailbox while the heap is full, and prints the next state that a listener gets. */
    static final class FailingSession {
        private FailingSession() {}

        public static void main(String[] arguments) throws Exception {
            Error failure = new OutOfMemoryError("of the test");
            AtomicBoolean isFull = new AtomicBoolean();
            CompletableFuture<Boolean> isInMailbox = new CompletableFuture<>();
            CompletableFuture<State> next = new CompletableFuture<>();
            try (EtcdClient client = ScriptedEtcd.inRealTime().client()) {
                ManagedSession session = open(client);
                var _ = CompletableFuture.runAsync(() -> session.listen(state -> {
                    if (state != State.ALIVE) {
                        next.complete(state);
                        return;
                    }
                    do {
                        FullHeap.hold(1);
                        isInMailbox.complete(true);
                    } while (!isFull.get());
                    throw failure;
                }));
                isInMailbox.join();

                new FullHeap().during(0, 500, () -> isFull.set(true));

                System.out.println(next.get(30, TimeUnit.SECONDS));
            }
        }
    }
}
