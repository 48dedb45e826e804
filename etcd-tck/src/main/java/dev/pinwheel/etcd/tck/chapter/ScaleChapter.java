package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectCount;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNone;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.OverHttp1;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.certification.Settings;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.NewThreads;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.RecordingThreadFactory;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.SilentServer;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** T7: many exchanges at once, limits, idle connections and threads. */
public abstract class ScaleChapter {
    private static final int MAX_THREADS = 256;
    private static final Duration CONNECTING = Duration.ofSeconds(30);

    private static Script answeringWhenAllowed(Semaphore mayAnswer) {
        return connection -> {
            while (true) {
                connection.readRequest();
                mayAnswer.acquire();
                connection.write(ok("x"));
            }
        };
    }

    @Test
    @Certifies(Rule.T7_1)
    @OverHttp1
    void connectionLimit_isKeptAndOthersWait(Fixture fixture) throws Exception {
        Semaphore mayAnswer = new Semaphore(0);
        RawServer server = fixture.plain(answeringWhenAllowed(mayAnswer));
        Transport limited = fixture.transport(options -> options.maxConnectionsPerEndpoint(2));
        List<RecordingListener> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            all.add(fixture.execute(limited, get(server.uri("/" + i))));
        }
        fixture.timeouts()
                .await(
                        () -> server.requests().size() == 2,
                        "the server has received exactly two requests, with maxConnectionsPerEndpoint set to 2");
        fixture.timeouts().pause(Duration.ofMillis(200));
        expectCount(
                2, server.accepted().availablePermits(), "connections opened with maxConnectionsPerEndpoint set to 2");
        mayAnswer.release(10);
        for (RecordingListener listener : all) {
            listener.as("one of ten requests that take turns on two connections")
                    .awaitBody("x");
        }
        expectCount(10, server.requests().size(), "requests that the server received for ten exchanges");
    }

    @Test
    @Certifies(Rule.T7_1)
    @OverHttp1
    void waitingExchange_canBeCancelled(Fixture fixture) throws Exception {
        Semaphore mayAnswer = new Semaphore(0);
        RawServer server = fixture.plain(answeringWhenAllowed(mayAnswer));
        Transport limited = fixture.transport(options -> options.maxConnectionsPerEndpoint(1));
        RecordingListener holder = fixture.execute(limited, get(server.uri("/holder")));
        fixture.timeouts()
                .await(
                        () -> server.hasSeen("/holder"),
                        "the server receives the request that occupies the only allowed connection");
        RecordingListener waiter = fixture.execute(limited, get(server.uri("/waiter")));
        RecordingListener next = fixture.execute(limited, get(server.uri("/next")));
        waiter.cancel();
        waiter.as("a request that was cancelled while waiting for a connection").awaitFailure(Kind.CANCELLED);
        mayAnswer.release(2);
        holder.as("the exchange that held the only connection while a different, queued one was cancelled")
                .awaitBody("x");
        next.as("the request that was queued behind a cancelled one, and was not cancelled itself")
                .awaitBody("x");
        RawServer other = fixture.plain(answering(ok("other")));
        fixture.execute(limited, get(server.uri("/again")));
        expectEqual(
                "other",
                fixture.execute(limited, get(other.uri("/")))
                        .as("a request to a second endpoint while the first is at its connection limit")
                        .awaitBody(),
                "the response body from a second endpoint, while the first is at its connection limit,");
    }

    @Test
    @Certifies(Rule.T7_2)
    @OverHttp1
    void thousandSilentExchanges_needFewThreads(Fixture fixture) throws Exception {
        manySilent(1_000, fixture);
    }

    @Test
    @Certifies(Rule.T7_2)
    @OverHttp1
    void tenThousandSilentExchanges_needFewThreads(Fixture fixture, Settings settings) throws Exception {
        Assumptions.assumeTrue(settings.scale(), "runs only with the system property etcd.tck.scale=true");
        long handles = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
        Assumptions.assumeTrue(
                handles > 21_000,
                () -> "this test needs more than 21,000 file descriptors, but the limit is " + handles);
        manySilent(10_000, fixture);
    }

    private static void manySilent(int number, Fixture fixture) throws Exception {
        SilentServer server = fixture.closing(new SilentServer());
        int threadsBefore = threadCount();
        Transport transport = fixture.transport();
        List<RecordingListener> silent = new ArrayList<>();
        for (int i = 0; i < number; i++) {
            silent.add(fixture.execute(transport, get(server.uri("/silent"))));
        }
        fixture.timeouts()
                .await(
                        () -> server.silent() == number,
                        fixture.timeouts().scaled(CONNECTING),
                        "the server has received all concurrent requests");
        fixture.execute(transport, get(server.uri("/quick")))
                .as("a new request while " + number + " others are waiting for their responses")
                .awaitBody("x");
        expect(
                silent.stream().noneMatch(RecordingListener::isEnded),
                "expected all " + number + " exchanges to keep waiting for their responses, but at least one ended");
        assertFewThreads(threadsBefore, number, fixture);
        transport.close();
        for (RecordingListener listener : silent) {
            listener.as("one of many exchanges that were open when close() was called")
                    .awaitFailure(Kind.CLOSED);
        }
    }

    static void assertFewThreads(int threadsBefore, int exchanges, Fixture fixture) {
        int threads = threadCount() - threadsBefore;
        boolean declared = fixture.factory().capabilities().contains(Capability.THREAD_PER_EXCHANGE);
        expect(
                declared || threads <= MAX_THREADS,
                "expected at most " + MAX_THREADS + " new threads for " + exchanges + " exchanges, but found "
                        + threads);
    }

    static int threadCount() {
        return ManagementFactory.getThreadMXBean().getThreadCount();
    }

    @Test
    @Certifies(Rule.T7_3)
    @OverHttp1
    void silentExchange_takesLittleHeap(Fixture fixture) throws Exception {
        HeapUse.assertLittlePerExchange(fixture);
    }

    @Test
    @Certifies(Rule.T7_4)
    @RealTime
    void idleConnections_areClosed(Fixture fixture) throws Exception {
        RawServer plain = fixture.plain(answering(ok("x")));
        RawServer encrypted = fixture.tls(fixture.certificates().server(), answering(ok("x")));
        Transport transport = fixture.transport(options -> options.connectionIdleTimeout(Duration.ofMillis(200))
                .tls(fixture.certificates().client()));
        for (RawServer server : List.of(plain, encrypted)) {
            fixture.execute(transport, get(server.uri("/")))
                    .as("a warm-up request")
                    .awaitBody();
            fixture.timeouts()
                    .await(server.ended(), "the transport closes the idle connection after connectionIdleTimeout");
            fixture.execute(transport, get(server.uri("/")))
                    .as("the next request after connectionIdleTimeout closed the connection")
                    .awaitBody("x");
        }
    }

    @Test
    @Certifies(Rule.T7_4)
    @RealTime
    void deadConnections_areNoticedBeforeReuse(Fixture fixture) throws Exception {
        Transport transport = fixture.transport();
        Semaphore mayClose = new Semaphore(0);
        List<Thread> closers = new CopyOnWriteArrayList<>(); // Each ends after it has closed its connection.
        List<RawServer> servers = new ArrayList<>();
        for (boolean reset : new boolean[] {false, true, false, true}) {
            AtomicBoolean first = new AtomicBoolean(true);
            RawServer server = fixture.plain(connection -> {
                connection.readRequest();
                connection.write(ok("x"));
                if (first.getAndSet(false)) {
                    closers.add(Thread.currentThread());
                    mayClose.acquire();
                    if (reset) {
                        connection.reset();
                    }
                    return;
                }
                connection.stall();
            });
            fixture.execute(transport, get(server.uri("/")))
                    .as("a warm-up request")
                    .awaitBody();
            servers.add(server);
        }
        fixture.timeouts().pause(Duration.ofMillis(50)); // Let the client pool the connections first.
        mayClose.release(4);
        fixture.timeouts()
                .await(
                        () -> closers.size() == 4 && closers.stream().noneMatch(Thread::isAlive),
                        "the servers close the idle connections");
        fixture.timeouts().pause(Duration.ofMillis(300));
        for (int i = 0; i < 4; i++) {
            URI uri = servers.get(i).uri("/");
            fixture.execute(transport, i < 2 ? get(uri) : put(uri, "a"))
                    .as("the next request after the server closed the pooled connection")
                    .awaitBody("x");
        }
    }

    @Test
    @Certifies(Rule.T7_5)
    void threads_comeFromFactory(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        RawServer encrypted = fixture.tls(fixture.certificates().server(), answering(ok("x")));
        NewThreads started = new NewThreads();
        RecordingThreadFactory threads = new RecordingThreadFactory();
        Transport transport = fixture.transport(
                options -> options.tls(fixture.certificates().client()).threads(threads));
        fixture.execute(transport, get(server.uri("/")))
                .as("a plaintext request with a custom thread factory")
                .awaitBody();
        fixture.execute(transport, get(encrypted.uri("/")))
                .as("a TLS request with a custom thread factory")
                .awaitBody();
        List<Thread> unmanaged = started.alive().stream()
                .filter(thread -> !threads.created(thread))
                .toList();
        expectNone(unmanaged, "threads created without the configured thread factory");
    }
}
