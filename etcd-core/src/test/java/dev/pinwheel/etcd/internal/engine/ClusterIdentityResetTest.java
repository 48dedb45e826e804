package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.protocol.Origin;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterIdentityResetTest {
    private static final Origin OLD = new Origin(0xa, 1, 1);
    private static final Origin NEW = new Origin(0xb, 1, 1);

    @Test // C12
    void responseCheckedBeforeTheReset_doesNotRestoreTheOldId() {
        ClientRuntime runtime = VirtualTime.runtime();
        ClientEvents events = new ClientEvents(List.of(), Runnable::run, List::of, runtime);
        try (Timer timer = new Timer(runtime)) {
            ClusterIdentity identity =
                    new ClusterIdentity(new Environment(runtime, timer, new Pauses(timer), runtime.random(), events));
            identity.accepts(OLD, identity.known());
            ClusterIdentity.Known beforeReset = identity.known();

            identity.reset();

            assertThat(identity.accepts(OLD, beforeReset)).isFalse();
            assertThat(identity.accepts(NEW, identity.known())).isTrue();
        }
    }
}
