package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.EventListener;
import okhttp3.Request;
import org.junit.jupiter.api.Test;

/** A call that never releases its connection keeps it open, and makes OkHttp warn of a leak. */
class ReleasedConnectionTest {

    @Test
    void cancelAfterAnEarlyResponse_releasesTheConnection() throws Exception {
        Semaphore hasResponse = new Semaphore(0);
        Semaphore released = new Semaphore(0);
        EventListener slowWriter = new EventListener() {
            // Simulates how OkHttp fails if the response and a cancellation both arrive while it is writing headers.
            @Override
            public void requestHeadersEnd(Call call, Request request) {
                hasResponse.acquireUninterruptibly();
                call.cancel();
                ReleasedConnectionTest.<RuntimeException>fail(new IOException("Canceled"));
            }

            @Override
            public void connectionReleased(Call call, Connection connection) {
                released.release();
            }
        };
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.eventListener(slowWriter))) {
            RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
                peer.emptyResponse(peer.awaitRequest());
                peer.awaitPingAck();
                hasResponse.release();
                peer.stall();
            }));
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));

            fixture.execute(transport, get(server.uri("/"))).awaitFailure();

            fixture.timeouts().await(released, "OkHttp has released the connection");
        }
    }

    @SuppressWarnings("unchecked") // The cast is erased, so this throws the IOException without declaring it.
    private static <E extends Exception> void fail(IOException failure) throws E {
        throw (E) failure;
    }
}
