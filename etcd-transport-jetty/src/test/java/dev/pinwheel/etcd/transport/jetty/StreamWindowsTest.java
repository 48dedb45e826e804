package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.URI;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http2.FlowControlStrategy;
import org.eclipse.jetty.http2.HTTP2Stream;
import org.eclipse.jetty.http2.api.Session;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.client.HTTP2Client;
import org.eclipse.jetty.http2.frames.HeadersFrame;
import org.junit.jupiter.api.Test;

class StreamWindowsTest {
    private static final int LATER_WINDOW = 5_000;

    @Test
    void settingsWhileStreamIsCreated_countOnce() throws Exception {
        // T6.7
        HTTP2Client client = new HTTP2Client();
        client.setFlowControlStrategyFactory(() -> changingSettingsForNewStream(new StreamWindows()));
        client.start();
        try (RawServer server = RawServer.plain(Http2Peer.speaking(Http2Peer::stall))) {
            URI uri = server.uri("/");
            Session session = client.connect(
                            new InetSocketAddress(uri.getHost(), uri.getPort()), new Session.Listener() {})
                    .get();
            MetaData.Request request =
                    new MetaData.Request("POST", HttpURI.from(uri), HttpVersion.HTTP_2, HttpFields.EMPTY);

            Stream stream = session.newStream(new HeadersFrame(request, null, false), new Stream.Listener() {})
                    .get();

            assertThat(((HTTP2Stream) stream).getSendWindow()).isEqualTo(LATER_WINDOW);
        } finally {
            client.stop();
        }
    }

    /**
     * Simulates a SETTINGS frame that arrives after Jetty registers a stream, but before it sets the stream's window.
     */
    private static FlowControlStrategy changingSettingsForNewStream(FlowControlStrategy windows) {
        return (FlowControlStrategy) Proxy.newProxyInstance(
                FlowControlStrategy.class.getClassLoader(),
                new Class<?>[] {FlowControlStrategy.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("onStreamCreated")) {
                        windows.updateInitialStreamWindow(((Stream) arguments[0]).getSession(), LATER_WINDOW, false);
                    }
                    return method.invoke(windows, arguments);
                });
    }
}
