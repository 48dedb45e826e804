package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.client5.http.async.AsyncExecChainHandler;
import org.apache.hc.client5.http.async.AsyncExecRuntime;
import org.apache.hc.client5.http.impl.ChainElement;
import org.apache.hc.core5.util.TimeValue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * If a request is cancelled just as it is assigned a stream, the unused stream can end up in HttpClient's pool. Two
 * later requests must not share that stream.
 */
class UnusedStreamTest {

    /** An exchange that has a stream, and has not sent its request yet. */
    private record Connected(AsyncExecRuntime runtime, Executable send) {}

    private final BlockingQueue<Connected> connected = new LinkedBlockingQueue<>();
    private final AsyncExecChainHandler pause = (request, body, scope, chain, callback) ->
            connected.add(new Connected(scope.execRuntime, () -> chain.proceed(request, body, scope, callback)));

    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(new ApacheTransportFactory()
            .customize(
                    builder -> builder.addExecInterceptorBefore(ChainElement.MAIN_TRANSPORT.name(), "pause", pause)));

    @Test
    void streamInThePool_isNotSharedByTwoExchanges() throws Throwable {
        // T8.4
        AtomicInteger resets = new AtomicInteger();
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            while (true) {
                Frame frame = peer.next();
                if (frame.type() == Frame.HEADERS) {
                    peer.head(frame.stream(), 0);
                } else if (frame.type() == Frame.RST_STREAM) {
                    resets.incrementAndGet();
                }
            }
        }));
        Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
        fixture.execute(transport, get(server.uri("/unused")));
        AsyncExecRuntime unused = connected.take().runtime();
        unused.markConnectionReusable(null, TimeValue.ZERO_MILLISECONDS);
        unused.releaseEndpoint();
        RecordingListener first = fixture.execute(transport, get(server.uri("/first")));
        Connected paused = connected.take();
        RecordingListener second = fixture.execute(transport, get(server.uri("/second")));

        connected.take().send().execute();
        second.awaitHead();
        paused.send().execute();
        first.awaitHead();

        RecordingListener afterAnyReset = fixture.execute(transport, get(server.uri("/last")));
        connected.take().send().execute();
        afterAnyReset.awaitHead();
        assertThat(resets).hasValue(0);
    }
}
