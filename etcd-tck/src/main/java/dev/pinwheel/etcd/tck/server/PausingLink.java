package dev.pinwheel.etcd.tck.server;

import dev.pinwheel.etcd.embedded.wire.http2.FrameReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/** Proxies HTTP/2 connections to a server. It can delay the server's frames once, as packet loss would. Thread-safe. */
public final class PausingLink implements RawScript {
    private final InetSocketAddress server;
    private final AtomicLong bytesUntilPause = new AtomicLong(Long.MAX_VALUE);
    private final CountDownLatch resumed = new CountDownLatch(1);

    public PausingLink(InetSocketAddress server) {
        this.server = server;
    }

    /** Forwards at most this many more bytes from the server, and then pauses until {@link #resume}. */
    public void pauseAfter(long bytes) {
        bytesUntilPause.set(bytes);
    }

    /** Returns whether a frame has been held up. */
    public boolean hasPaused() {
        return bytesUntilPause.get() < 0;
    }

    public void resume() {
        resumed.countDown();
    }

    @Override
    public void serve(ServerConnection client) throws IOException, InterruptedException {
        try (Socket upstream = new Socket(server.getAddress(), server.getPort())) {
            upstream.setTcpNoDelay(true);
            RawServer.daemon(() -> passRequests(client, upstream));
            FrameReader responses = new FrameReader(new BufferedInputStream(upstream.getInputStream()));
            while (true) {
                byte[] frame = responses.next().encoded();
                if (bytesUntilPause.addAndGet(-frame.length) < 0) {
                    resumed.await();
                }
                client.write(frame);
            }
        }
    }

    private static void passRequests(ServerConnection client, Socket upstream) {
        try (upstream) {
            client.input().transferTo(upstream.getOutputStream());
        } catch (IOException ended) {
            // Both sides see the end of their connection.
        }
    }
}
