package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.SocketFactory;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.Request;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code executeOnCaller} over HTTP/2, where a separate thread writes the request for the caller (T2.8). */
class RequestWriterTest {
    private final List<String> arrived = new CopyOnWriteArrayList<>();
    private final Script answering = Http2Peer.speaking(peer -> {
        while (true) {
            int stream = peer.awaitRequest();
            arrived.add(peer.path(stream));
            peer.emptyResponse(stream);
        }
    });

    @ParameterizedTest
    @EnumSource(names = {"PRIOR_KNOWLEDGE", "NEGOTIATE"})
    void callerRunsTheInterceptors_butDoesNotWrite(Http2 mode) throws Exception {
        List<Thread> intercepting = new CopyOnWriteArrayList<>();
        Interceptor interceptor = chain -> {
            intercepting.add(Thread.currentThread());
            return chain.proceed(chain.request());
        };
        Set<Thread> writers = ConcurrentHashMap.newKeySet();
        EventListener writes = new EventListener() {
            @Override
            public void requestHeadersEnd(Call call, Request request) {
                writers.add(Thread.currentThread());
            }

            @Override
            public void requestBodyStart(Call call) {
                writers.add(Thread.currentThread());
            }
        };
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.addInterceptor(interceptor)
                .addNetworkInterceptor(interceptor)
                .eventListener(writes))) {
            RawServer server = fixture.tls(fixture.certificates().server().agreeingTo("h2"), answering);
            Transport transport = fixture.transport(
                    options -> options.http2(mode).tls(fixture.certificates().client()));
            RecordingListener listener = fixture.unlimited();

            transport.executeOnCaller(put(server.uri("/"), "value=1"), listener);

            listener.awaitBody("");
            assertThat(intercepting).containsExactly(Thread.currentThread(), Thread.currentThread());
            assertThat(writers).hasSize(1).doesNotContain(Thread.currentThread());
        }
    }

    @Test
    void exceptionOfTheWriter_keepsItsType() throws Exception {
        RuntimeException thrown = new IllegalStateException("thrown by the test");
        EventListener throwing = new EventListener() {
            @Override
            public void requestBodyStart(Call call) {
                throw thrown;
            }
        };
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.eventListener(throwing))) {
            RawServer server = fixture.plain(answering);

            TransportException failure = fixture.executeOnCaller(http2(fixture), put(server.uri("/"), "value=1"))
                    .awaitFailure(Kind.OTHER);

            assertThat(failure.getCause()).isSameAs(thrown);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writerThatBeginsAfterTheCallerHasLeft_sendsNothing(boolean isInterrupted) throws Exception {
        // T5.3
        Semaphore isLate = new Semaphore(0);
        Semaphore mayWrite = new Semaphore(0);
        AtomicBoolean isNextThreadLate = new AtomicBoolean();
        ThreadFactory threads = task -> {
            boolean isWriter = isNextThreadLate.getAndSet(false);
            return Thread.ofPlatform().daemon().unstarted(() -> {
                if (isWriter) {
                    isLate.release();
                    mayWrite.acquireUninterruptibly();
                }
                task.run();
            });
        };
        Interceptor beforeWriter = chain -> {
            isNextThreadLate.set(chain.request().method().equals("PUT"));
            return chain.proceed(chain.request());
        };
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.addNetworkInterceptor(beforeWriter))) {
            RawServer server = fixture.plain(answering);
            Transport transport = fixture.transport(
                    options -> options.http2(Http2.PRIOR_KNOWLEDGE).threads(threads));
            // Avoid a DNS lookup. Its thread would be reused as the writer, and the test can only delay new threads.
            Route withoutLookup = new Route(Optional.of(InetAddress.getLoopbackAddress()), 0);
            RecordingListener listener = fixture.executeOnCaller(
                    transport,
                    HttpRequest.builder("PUT", server.uri("/late"))
                            .route(withoutLookup)
                            .build());
            fixture.timeouts().await(isLate, "the writer is late");

            giveUp(listener, isInterrupted);

            assertThat(listener.awaitFailure(Kind.CANCELLED).requestNotSent()).isTrue();
            mayWrite.release();
            fixture.execute(
                            transport,
                            HttpRequest.builder("GET", server.uri("/next"))
                                    .route(withoutLookup)
                                    .build())
                    .awaitBody("");
            assertThat(arrived).containsExactly("/next");
            assertThat(server.accepted().availablePermits()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void blockedWriter_doesNotHoldTheCaller_andIsUnblocked(boolean isInterrupted) throws Exception {
        // T4.2
        Semaphore isDeaf = new Semaphore(0);
        UploadWriter writer = new UploadWriter();
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.eventListener(writer))) {
            RawServer server = fixture.plain(deafInAnUpload(false, isDeaf));
            Transport transport = http2(fixture);
            RecordingListener watch = fixture.execute(transport, get(server.uri("/")));
            watch.awaitHead();
            RecordingListener upload = fixture.executeOnCaller(
                    transport,
                    HttpRequest.builder("POST", server.uri("/"))
                            .body(new byte[Http2Peer.MAX_WINDOW])
                            .build());
            fixture.timeouts().await(isDeaf, "the upload has begun");
            writer.awaitBlocked(fixture.timeouts());

            giveUp(upload, isInterrupted);

            assertThat(upload.awaitFailure(Kind.CANCELLED).provesUnprocessed()).isFalse();
            assertThat(watch.isEnded()).isFalse();
            watch.cancel();
            fixture.timeouts().await(writer::hasFailed, "the writer has ended");
        }
    }

    @Test
    void blockedWriter_onACustomizersSocket_doesNotHoldTheClose() throws Exception {
        Semaphore isDeaf = new Semaphore(0);
        UploadWriter writer = new UploadWriter();
        try (Fixture fixture = OkHttpFixtures.fixture(
                builder -> builder.socketFactory(SocketFactory.getDefault()).eventListener(writer))) {
            RawServer server =
                    fixture.tls(fixture.certificates().server().agreeingTo("h2"), deafInAnUpload(true, isDeaf));
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE)
                    .tls(fixture.certificates().client()));
            fixture.execute(transport, get(server.uri("/"))).awaitBody("");
            RecordingListener upload = fixture.executeOnCaller(
                    transport,
                    HttpRequest.builder("POST", server.uri("/"))
                            .body(new byte[Http2Peer.MAX_WINDOW])
                            .build());
            fixture.timeouts().await(isDeaf, "the upload has begun");
            writer.awaitBlocked(fixture.timeouts());
            upload.cancel();
            upload.awaitFailure(Kind.CANCELLED);

            assertThat(CompletableFuture.runAsync(transport::close)).succeedsWithin(Duration.ofSeconds(20));
        }
    }

    /** Returns a server script that responds to the first request, and stops reading after the first DATA frame. */
    private static Script deafInAnUpload(boolean endsFirstResponse, Semaphore isDeaf) {
        Frame largeWindow = Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, Http2Peer.MAX_WINDOW);
        return Http2Peer.speaking(largeWindow, peer -> {
            peer.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, Http2Peer.MAX_WINDOW));
            if (endsFirstResponse) {
                peer.emptyResponse(peer.awaitRequest());
            } else {
                peer.head(peer.awaitRequest(), 0);
            }
            peer.await(Frame.DATA);
            isDeaf.release();
            new Semaphore(0).acquire();
        });
    }

    private static void giveUp(RecordingListener onCaller, boolean isInterrupted) {
        if (isInterrupted) {
            onCaller.threads().get(0).interrupt();
        } else {
            onCaller.cancel();
        }
    }

    private static Transport http2(Fixture fixture) {
        return fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
    }
}
