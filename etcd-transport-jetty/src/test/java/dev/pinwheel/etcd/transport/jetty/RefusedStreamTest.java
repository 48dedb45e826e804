package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.http2.HTTP2Channel;
import org.eclipse.jetty.http2.HTTP2Session;
import org.eclipse.jetty.http2.HTTP2Stream;
import org.eclipse.jetty.http2.api.Session;
import org.eclipse.jetty.http2.client.transport.internal.HttpConnectionOverHTTP2;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.junit.jupiter.api.Test;

/**
 * Jetty handles RST_STREAM in two steps: it marks the stream as reset, and then aborts the request with the error code.
 * These tests write between the two steps, which fails the request without the error code (T5.10).
 */
class RefusedStreamTest {
    private static final byte[] LARGER_THAN_WINDOW = new byte[128 * 1024];

    @Test
    void upload_droppedBeforeRefusalIsReported_isProvedUnprocessed() throws Exception {
        TransportException failure = failureAfterReset(Http2Peer.REFUSED_STREAM, false);

        assertThat(failure.kind()).isEqualTo(Kind.UNPROCESSED);
        assertThat(failure.provesUnprocessed()).isTrue();
    }

    @Test
    void openBody_writtenBeforeRefusalIsReported_isUnprocessedWithoutProof() throws Exception {
        TransportException failure = failureAfterReset(Http2Peer.REFUSED_STREAM, true);

        assertThat(failure.kind()).isEqualTo(Kind.UNPROCESSED);
        assertThat(failure.provesUnprocessed()).isFalse();
    }

    @Test
    void upload_droppedBeforeOtherResetIsReported_isNotRefused() throws Exception {
        assertThat(failureAfterReset(Http2Peer.INTERNAL_ERROR, false).kind()).isEqualTo(Kind.CONNECTION_LOST);
    }

    private static TransportException failureAfterReset(int errorCode, boolean hasOpenBody) throws Exception {
        HeldAbort held = new HeldAbort();
        try (Fixture fixture = JettyFixtures.fixture(new JettyTransportFactory().customize(held::install))) {
            RawServer server =
                    fixture.plain(Http2Peer.speaking(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1024), peer -> {
                        peer.stopUpdatingStreams();
                        peer.reset(peer.awaitRequest(), errorCode);
                        peer.stall();
                    }));
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            HttpRequest.Builder post = HttpRequest.builder("POST", server.uri("/"));
            RecordingListener call =
                    fixture.execute(transport, (hasOpenBody ? post.openBody() : post.body(LARGER_THAN_WINDOW)).build());
            Runnable abort = held.task.get(JettyFixtures.LONG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);

            if (hasOpenBody) {
                call.exchange().send(new byte[1], false);
            } else {
                // Any write on the connection makes Jetty drop the data that is waiting for the reset stream's window.
                fixture.execute(
                        transport, HttpRequest.builder("GET", server.uri("/")).build());
            }

            TransportException failure = call.awaitFailure();
            abort.run();
            return failure;
        }
    }

    /** Holds back the task with which Jetty aborts a request after RST_STREAM. */
    private static final class HeldAbort implements HTTP2Session.FrameListener {
        final CompletableFuture<Runnable> task = new CompletableFuture<>();

        void install(HttpClient client) {
            client.getRequestListeners().addBeginListener(request -> {
                Session session = ((HttpConnectionOverHTTP2) request.getConnection()).getSession();
                ((HTTP2Session) session).addEventListener(this);
            });
        }

        @Override
        public void onIncomingFrame(Session session, org.eclipse.jetty.http2.frames.Frame frame) {
            if (frame instanceof ResetFrame reset) {
                HTTP2Stream stream = (HTTP2Stream) session.getStream(reset.getStreamId());
                stream.setAttachment(holding(stream.getAttachment()));
            }
        }

        private Object holding(Object channel) {
            Class<?> type = HTTP2Channel.Client.class;
            return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                Object result = method.invoke(channel, arguments);
                return method.getName().equals("onReset") && task.complete((Runnable) result) ? null : result;
            });
        }
    }
}
