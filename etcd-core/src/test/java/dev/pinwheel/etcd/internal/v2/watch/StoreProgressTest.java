package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StoreProgressTest {
    @AutoClose
    private final Timer timer = new Timer(runtime());

    private final List<Long> reported = new ArrayList<>();
    private final StoreProgress progress = new StoreProgress(timer, reported::add);

    @Test
    void moveToClusterWithLowerIndex_reportsItsProgress() {
        seeInOneWindow(3_000);
        seeInOneWindow(5);
        seeInOneWindow(300);
        assertThat(reported).containsExactly(3_000L, 5L, 300L);
    }

    @Test
    void laggingMember_doesNotHideHigherIndex() {
        seeInOneWindow(10, 500, 20);
        assertThat(reported).containsExactly(500L);
    }

    @Test
    void unchangedIndex_isReportedOnce() {
        seeInOneWindow(7);
        seeInOneWindow(7);
        assertThat(reported).containsExactly(7L);
    }

    private void seeInOneWindow(long... indexes) {
        for (long index : indexes) {
            progress.seen(index, VirtualTime.elapsed());
        }
        pass(Duration.ofMillis(101));
    }
}
