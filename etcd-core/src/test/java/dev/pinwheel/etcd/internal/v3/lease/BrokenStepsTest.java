package dev.pinwheel.etcd.internal.v3.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A step that throws leaves no lease that seems to be alive. */
class BrokenStepsTest {

    @Test
    @SuppressWarnings("NullAway") // A missing part is what makes the step throw.
    void renewalThatThrows_losesEachLeaseAtOnce() throws Exception {
        Renewals broken = new Renewals(null); // Throws when it sets its timer.
        try (Timer timer = new Timer(new SystemRuntime())) {
            for (long id = 1; id <= 2; id++) {
                LeaseTiming timing = LeaseTiming.startingAt(System.nanoTime(), Duration.ofHours(1));
                ManagedLease lease =
                        new ManagedLease(id, timing, broken, timer, new LostLeases(), (which, reason) -> {});
                CompletableFuture<String> loss = new CompletableFuture<>();
                lease.addLossListener(loss::complete);
                lease.onRenewalFailed(timing.sentAt()); // Sets the timer for the next renewal.
                assertThat(loss.get(10, TimeUnit.SECONDS)).contains("internal client error");
                assertThat(lease.isAlive()).isFalse();
            }
        }
    }
}
