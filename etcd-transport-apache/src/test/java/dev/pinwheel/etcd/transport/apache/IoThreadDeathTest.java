package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the transport recovers after an Error has killed one of HttpClient's I/O threads. */
class IoThreadDeathTest {
    private final Error full = new OutOfMemoryError("of the test");
    private final AtomicBoolean isArmed = new AtomicBoolean();
    private final AtomicInteger customizations = new AtomicInteger();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final List<Throwable> uncaught = new CopyOnWriteArrayList<>();
    private final Semaphore deaths = new Semaphore(0);

    @ParameterizedTest
    @CsvSource({"OFF, false", "OFF, true", "PRIOR_KNOWLEDGE, false", "PRIOR_KNOWLEDGE, true"})
    void errorOnIoThread_failsOpenExchanges_andLaterOnesWork(Http2 http2, boolean isTls) throws Exception {
        try (Fixture fixture = new Fixture(factory(), Timeouts.DEFAULT, false, http2)) {
            RawServer healthy = fixture.server(isTls, answering(ok("x")));
            RawServer stalled = fixture.server(isTls, silent());
            Transport transport = fixture.transport(options ->
                    options.threads(this::newThread).tls(fixture.certificates().client()));

            for (String path : List.of("/first", "/second")) {
                RecordingListener waiting = fixture.execute(transport, put(stalled.uri(path), "x"));
                fixture.timeouts().await(() -> stalled.hasSeen(path), "the server sees the request");
                isArmed.set(true);
                RecordingListener hit = fixture.execute(transport, put(healthy.uri(path), "x"));

                assertThat(hit.awaitFailure().provesUnprocessed()).isFalse();
                assertThat(waiting.awaitFailure().provesUnprocessed()).isFalse();
                fixture.timeouts().await(deaths, "the I/O thread ends");
                fixture.executeOnCaller(transport, get(healthy.uri("/"))).awaitBody("x");
                fixture.execute(transport, get(healthy.uri("/"))).awaitBody("x");
            }

            fixture.closeAndCheckLeaks();
            fixture.timeouts().await(() -> threads.stream().noneMatch(Thread::isAlive), "all threads end");
            assertThat(fixture.violations()).isEmpty();
            assertThat(uncaught).containsExactly(full, full);
            assertThat(customizations).hasValue(1);
        }
    }

    private ApacheTransportFactory factory() {
        return new ApacheTransportFactory().customize(builder -> {
            customizations.incrementAndGet();
            builder.addResponseInterceptorFirst((_, _, _) -> {
                if (isArmed.getAndSet(false)) {
                    throw full;
                }
            });
        });
    }

    private Thread newThread(Runnable task) {
        Thread thread = Thread.ofPlatform().name("test-transport").daemon().unstarted(task);
        thread.setUncaughtExceptionHandler((_, error) -> {
            uncaught.add(error);
            deaths.release();
        });
        threads.add(thread);
        return thread;
    }
}
