package dev.pinwheel.etcd.internal.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class ClientEventsTest {
    private static final URI ENDPOINT = URI.create("http://etcd.invalid");

    @Test
    void repeatedSuspicionInAnOutage_isLoggedOnce() {
        ClientEvents events = new ClientEvents(List.of(), Runnable::run, List::of, new SystemRuntime());
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("dev.pinwheel.etcd");
        log.setFilter(line -> lines.add(line.getMessage()));
        try {
            events.unavailable(Duration.ofSeconds(5), "no quorum");
            for (int i = 0; i < 100; i++) {
                events.suspected(ENDPOINT, "a write", Duration.ZERO, "in the outage");
                events.recovered(ENDPOINT, "a read");
            }
            events.available(Duration.ofHours(1));
            events.suspected(ENDPOINT, "a write", Duration.ZERO, "afterwards");
        } finally {
            log.setFilter(null);
        }

        assertThat(String.join("\n", lines))
                .containsOnlyOnce("in the outage")
                .containsOnlyOnce("has recovered")
                .containsOnlyOnce("afterwards");
    }

    @Test
    void floodOfFailedAttempts_displacesNoLoss() {
        List<String> lost = new ArrayList<>();
        List<Runnable> later = new ArrayList<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void lockLost(String name, String reason) {
                lost.add(name);
            }
        };
        ClientEvents events = new ClientEvents(List.of(listener), later::add, List::of, new SystemRuntime());

        for (int i = 0; i < 200_000; i++) {
            events.attemptFailed(Request.read("/"), ENDPOINT, Duration.ZERO, "refused");
        }
        events.lockLost("x", "lock x", "its key was deleted");
        later.forEach(Runnable::run);

        assertThat(lost).containsExactly("x");
    }
}
