package dev.pinwheel.etcd.transport.okhttp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a write that blocks on a full socket, as happens when the server hangs or a NAT drops the connection. */
class BlockedWritesTest {
    private static final int LARGE = 24 * 1024 * 1024; // Larger than the socket buffers.

    private final UploadWriter writer = new UploadWriter();
    private final Fixture fixture = OkHttpFixtures.fixture(builder -> builder.eventListener(writer));

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("real-time")
    void cancelledUpload_endsWhenNoOtherExchangeNeedsTheConnection(boolean isTls) throws Exception {
        Semaphore isDeaf = new Semaphore(0);
        Script script = Http2Peer.speaking(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, LARGE), peer -> {
            peer.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, LARGE));
            peer.head(peer.awaitRequest(), 0);
            peer.await(Frame.DATA);
            isDeaf.release();
            new Semaphore(0).acquire();
        });
        RawServer server =
                isTls ? fixture.tls(fixture.certificates().server().agreeingTo("h2"), script) : fixture.plain(script);
        Transport transport = fixture.transport(options ->
                options.http2(Http2.PRIOR_KNOWLEDGE).tls(fixture.certificates().client()));
        HttpRequest get = HttpRequest.builder("GET", server.uri("/")).build();
        RecordingListener watch = fixture.execute(transport, get);
        watch.awaitHead();
        RecordingListener upload = fixture.execute(
                transport,
                HttpRequest.builder("POST", server.uri("/"))
                        .body(new byte[LARGE])
                        .build());
        fixture.timeouts().await(isDeaf, "the upload has begun");
        writer.awaitBlocked(fixture.timeouts());

        upload.exchange().cancel();
        assertThat(watch.endsWithin(Duration.ofMillis(1_200))).isFalse();
        watch.exchange().cancel();
        assertThat(upload.awaitFailure(Kind.CANCELLED).provesUnprocessed()).isFalse();
        fixture.execute(transport, get).awaitHead();
    }
}
