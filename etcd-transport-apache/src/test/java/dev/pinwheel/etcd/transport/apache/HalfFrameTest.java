package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * On a slow link, reads often stop in the middle of a frame. The transport must still be able to reset or fail other
 * streams.
 */
class HalfFrameTest {
    private static final String PART = "0123456789";
    private static final int DOWNLOAD = 1; // The download's stream ID.

    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(new ApacheTransportFactory());

    private final SlowResponse response = new SlowResponse();
    private final Semaphore serverIsReady = new Semaphore(0);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cancelDuringAnotherResponse_resetsTheStream(boolean tls) throws Exception {
        // T4.3
        RawServer server = serve(tls, peer -> {
            peer.head(peer.awaitRequest(), 0);
            peer.awaitRequest();
            response.sendPiece();
            response.sendPiece();
            peer.await(Frame.RST_STREAM);
            serverIsReady.release();
        });
        Transport transport = transport(tls);
        RecordingListener download = fixture.execute(transport, get(server.uri("/download")));
        download.awaitHead();
        RecordingListener cancelled = fixture.execute(transport, get(server.uri("/cancelled")));
        download.awaitUntil(() -> download.bodyLength() > 0, "the first frame arrives");

        cancelled.cancel();

        sendPiecesUntil(() -> serverIsReady.availablePermits() > 0, "the server sees the reset");
        download.awaitBody(response.finish());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void goAwayDuringAnotherResponse_failsTheRefusedStream(boolean tls) throws Exception {
        RawServer server = serve(tls, peer -> {
            peer.head(peer.awaitRequest(), 0);
            peer.awaitRequest();
            response.sendPieceAfter(Frame.ofNumbers(Frame.GOAWAY, Frame.CONNECTION, DOWNLOAD, Http2Peer.NO_ERROR));
            serverIsReady.release();
        });
        Transport transport = transport(tls);
        RecordingListener download = fixture.execute(transport, get(server.uri("/download")));
        download.awaitHead();
        RecordingListener refused = fixture.execute(transport, get(server.uri("/refused")));
        fixture.timeouts().await(serverIsReady, "the server sends GOAWAY");

        sendPiecesUntil(refused::isEnded, "the refused exchange ends");

        assertThat(refused.awaitFailure().provesUnprocessed()).isTrue();
        download.awaitBody(response.finish());
    }

    private void sendPiecesUntil(BooleanSupplier condition, String expectation) throws InterruptedException {
        BooleanSupplier afterPiece = () -> {
            response.sendPiece();
            return condition.getAsBoolean();
        };
        fixture.timeouts().await(afterPiece, expectation);
    }

    private Transport transport(boolean tls) {
        return fixture.transport(options -> {
            options.http2(Http2.PRIOR_KNOWLEDGE);
            return tls ? options.tls(fixture.certificates().client()) : options;
        });
    }

    private RawServer serve(boolean tls, Http2Peer.FrameScript script) {
        RawScript speaking = connection -> {
            response.sendOn(connection);
            Http2Peer.speaking(script).serve(connection);
            new Semaphore(0).acquire(); // Keep the connection open, because the test thread still writes to it.
        };
        return tls ? fixture.tls(fixture.certificates().server().agreeingTo("h2"), speaking) : fixture.plain(speaking);
    }

    /** Sends the download's body, always holding back the last byte of the latest frame. */
    private static final class SlowResponse {
        private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
        private @Nullable ServerConnection connection;
        private int parts;

        synchronized void sendOn(ServerConnection accepted) {
            connection = accepted;
        }

        synchronized void sendPieceAfter(Frame frame) {
            unsent.writeBytes(frame.encoded());
            sendPiece();
        }

        synchronized void sendPiece() {
            parts++;
            unsent.writeBytes(new Frame(Frame.DATA, 0, DOWNLOAD, PART.getBytes(US_ASCII)).encoded());
            sendAllBut(1);
        }

        /** Ends the body, and returns all of it. */
        synchronized String finish() {
            unsent.writeBytes(new Frame(Frame.DATA, Frame.END_STREAM, DOWNLOAD, new byte[0]).encoded());
            sendAllBut(0);
            return PART.repeat(parts);
        }

        private void sendAllBut(int kept) {
            byte[] bytes = unsent.toByteArray();
            unsent.reset();
            unsent.write(bytes, bytes.length - kept, kept);
            try {
                requireNonNull(connection).write(Arrays.copyOf(bytes, bytes.length - kept));
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }
}
