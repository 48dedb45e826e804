package dev.pinwheel.etcd.internal.observe;

import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.internal.client.SingleThreadExecutor;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.spi.TransportException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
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
                .containsOnlyOnce("recovered after")
                .containsOnlyOnce("afterwards");
    }

    @Test
    void refusingAddressOfAName_isLoggedOnce() {
        List<EndpointFailure> refused = List.of(refusalAt("10.0.0.1"));

        assertThat(linesOf(events -> {
                    events.failedOver("a read", ENDPOINT, Duration.ZERO, refused);
                    events.failedOver("a write", ENDPOINT, Duration.ZERO, refused);
                }))
                .containsExactly(
                        "routing calls to another address of http://etcd.invalid: at 10.0.0.1: cannot connect");
    }

    @Test
    void lineAboutAnAddress_namesItOnce() {
        URI target = Targets.of(ENDPOINT, "10.0.0.1");
        String failure = refusalAt("10.0.0.1").description();

        assertThat(ClientEvents.describe(target, failure)).isEqualTo("http://etcd.invalid at 10.0.0.1: cannot connect");
        assertThat(linesOf(events -> events.suspected(target, "a read", Duration.ZERO, failure)))
                .containsExactly("http://etcd.invalid at 10.0.0.1 is suspect and will be tried last: cannot connect");
    }

    private static EndpointFailure refusalAt(String address) {
        TransportException refused = new TransportException(TransportException.Kind.CONNECT_FAILED, true, "", null);
        return new EndpointFailure.NotSent(ENDPOINT, "at " + address + ": cannot connect", refused);
    }

    /** Returns only the log lines that mention {@link #ENDPOINT}, because other tests share the logger. */
    private static List<String> linesOf(Consumer<ClientEvents> reports) {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("dev.pinwheel.etcd");
        log.setFilter(line -> lines.add(line.getMessage()));
        try {
            reports.accept(new ClientEvents(List.of(), Runnable::run, List::of, new SystemRuntime()));
        } finally {
            log.setFilter(null);
        }
        return lines.stream().filter(line -> line.contains(ENDPOINT.toString())).toList();
    }

    @Test
    void floodOfFailedAttempts_doesNotDropLockLostEvents() {
        List<String> lost = new ArrayList<>();
        List<Runnable> later = new ArrayList<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void lockLost(String name, String reason) {
                lost.add(name);
            }
        };
        ClientEvents events = new ClientEvents(List.of(listener), later::add, List::of, runtime());

        for (int i = 0; i < 200_000; i++) {
            events.attemptFailed(Request.read("/"), ENDPOINT, Duration.ZERO, "refused");
        }
        events.lockLost("x", "lock x", "its key was deleted");
        later.forEach(Runnable::run);

        assertThat(lost).containsExactly("x");
    }

    @Test // E13
    void slowListener_yieldsItsThreadBetweenEvents() {
        List<String> ran = new ArrayList<>();
        ClientListener slow = new ClientListener() {
            @Override
            public void lockLost(String name, String reason) {
                pass(Duration.ofMillis(100));
                ran.add(name);
            }
        };
        try (SingleThreadExecutor single = new SingleThreadExecutor(runtime(), "mine")) {
            ClientEvents events = new ClientEvents(List.of(slow), single, List::of, runtime());
            events.lockLost("a", "lock a", "its key was deleted");
            events.lockLost("b", "lock b", "its key was deleted");
            single.execute(() -> ran.add("other"));
            pass(Duration.ofSeconds(1));
        }
        assertThat(ran).containsExactly("a", "other", "b");
    }
}
