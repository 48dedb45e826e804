package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static dev.pinwheel.etcd.internal.client.VirtualTime.inBackground;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.WatchScripts.open;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a watch on an idle key while other keys change at a steady rate. */
class BusyStoreTest {
    private static final int HISTORY = 1_000;
    private static final int START = 7;

    @ParameterizedTest // W4
    @ValueSource(ints = {50, 200, 500})
    void steadyChanges_noPollAsksForClearedHistory(int changesPerSecond) {
        List<Long> backlogs = new ArrayList<>();
        ScriptedTransport transport = new ScriptedTransport().onAny(request -> {
            long index = START + elapsed().toMillis() * changesPerSecond / 1_000;
            String query = String.valueOf(request.uri().getQuery());
            if (query.contains("waitIndex=")) {
                backlogs.add(index - Long.parseLong(query.replaceAll(".*waitIndex=(\\d+).*", "$1")));
            }
            return open(index);
        });
        try (EtcdV2Client etcd = ScriptedClients.abc(transport);
                Watcher watcher = etcd.keys().watcher("/quiet", WatchOptions.after(START))) {
            CompletableFuture<WatchEvent> event = inBackground(watcher::next);

            pass(Duration.ofMinutes(1));

            assertThat(event).isNotDone();
            assertThat(watcher.position().revision()).isGreaterThan(2 * HISTORY);
            assertThat(backlogs).isNotEmpty().allMatch(backlog -> backlog < HISTORY);
        }
    }
}
