package dev.pinwheel.etcd.tck.certification;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.warmThen;
import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.OptionRefusedSkip;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges whose servers send nothing for longer than the usual timeouts. They start with the suite, so that no test
 * has to wait for them.
 */
public final class SilentExchanges implements AutoCloseable {
    private static final Duration SILENCE = Duration.ofMillis(11_500);

    private final Fixture fixture;
    private final Semaphore mayAnswer = new Semaphore(0);
    private final FutureTask<List<RecordingListener>> opening = new FutureTask<>(this::open);
    private volatile long openSince;
    private volatile @Nullable SilentStream stream;

    private SilentExchanges(Fixture fixture) {
        this.fixture = fixture;
    }

    /** Opens the exchanges on another thread, because a transport may hang. */
    static SilentExchanges begin(Settings settings) {
        SilentExchanges silentExchanges = new SilentExchanges(
                new Fixture(settings.factory(), settings.timeouts().forHangs()));
        DaemonThread.startInOwnGroup("tck-silent-exchanges", silentExchanges.opening);
        return silentExchanges;
    }

    private List<RecordingListener> open() throws Exception {
        Script late = warmThen(connection -> {
            mayAnswer.acquire();
            connection.write(ok("late"));
            connection.stall();
        });
        Script half = warmThen(connection -> {
            connection.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\na");
            mayAnswer.acquire();
            connection.write("b");
            connection.stall();
        });
        List<RawServer> servers = new ArrayList<>(List.of(fixture.plain(late), fixture.plain(half)));
        Transport transport;
        try {
            transport = transportWithShortIdleTimeout();
            servers.add(fixture.server(true, late));
            servers.add(fixture.server(true, half));
        } catch (OptionRefusedSkip withoutTls) {
            transport = fixture.transport();
        }
        List<RecordingListener> listeners = new ArrayList<>();
        for (RawServer server : servers) {
            fixture.execute(transport, get(server.uri("/warm")))
                    .as("a warm-up request")
                    .awaitBody();
            listeners.add(fixture.execute(transport, get(server.uri("/reused"))));
            listeners.add(fixture.execute(transport, get(server.uri("/fresh"))));
            if (fixture.factory().capabilities().contains(Capability.CALLER_RUNS)) {
                fixture.executeOnCaller(transport, get(server.uri("/warm")))
                        .as("a warm-up request")
                        .awaitBody();
                listeners.add(fixture.executeOnCaller(transport, get(server.uri("/reused"))));
                listeners.add(fixture.executeOnCaller(transport, get(server.uri("/fresh"))));
            }
        }
        if (fixture.factory().capabilities().contains(Capability.GRPC)) {
            stream = new SilentStream(fixture);
        }
        openSince = System.nanoTime();
        return listeners;
    }

    /** Creates a transport that closes idle connections early, if it can. Silent exchanges must survive that. */
    private Transport transportWithShortIdleTimeout() {
        TlsConfig tls = fixture.certificates().client();
        try {
            return fixture.transport(options -> options.tls(tls).connectionIdleTimeout(Duration.ofMillis(150)));
        } catch (OptionRefusedSkip refused) {
            return fixture.transport(options -> options.tls(tls));
        }
    }

    /**
     * Waits until the exchanges have been silent for longer than the usual timeouts, which are at most 10 s. Then the
     * servers answer "late" or "ab".
     */
    public List<RecordingListener> awaitAnswers() throws Exception {
        try {
            List<RecordingListener> listeners =
                    opening.get(fixture.timeouts().longTimeout().toNanos(), TimeUnit.NANOSECONDS);
            Duration silent = Duration.ofNanos(System.nanoTime() - openSince);
            fixture.timeouts().pause(SILENCE.minus(silent));
            mayAnswer.release(listeners.size());
            return listeners;
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        } catch (TimeoutException late) {
            throw new AssertionError(
                    "expected the exchanges for the idle timeout test to start, but starting them hung", late);
        }
    }

    /** Waits as {@link #awaitAnswers}, and returns the gRPC stream. */
    public SilentStream awaitStream() throws Exception {
        awaitAnswers();
        return requireNonNull(stream, "only for transports that declare GRPC");
    }

    @Override
    public void close() {
        fixture.close();
    }
}
