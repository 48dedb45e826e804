package dev.pinwheel.etcd.tck.matrix;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.tck.matrix.Plan.Hold;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** The server's side of one exchange: follows the plan, and records what arrives. Thread-safe. */
final class ServedCall {
    private final String path;
    private final Plan plan;
    private final byte[] request;
    private final byte[] response;
    private final List<ServerStream> arrivals = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final CountDownLatch fullyReceived = new CountDownLatch(1);
    private final CountDownLatch resumed = new CountDownLatch(1);
    private final CountDownLatch mayRespond = new CountDownLatch(1); // Resumed, or responding early.
    private final CountDownLatch mayFinish = new CountDownLatch(1); // Fully received, or responding early.
    private volatile boolean isEarly;

    ServedCall(String path, Plan plan) {
        this.path = path;
        this.plan = plan;
        this.request = new byte[plan.requestBytes()];
        this.response = new byte[plan.responseBytes()];
        SplittableRandom random = new SplittableRandom(path.hashCode());
        random.nextBytes(request);
        random.nextBytes(response);
    }

    String path() {
        return path;
    }

    Plan plan() {
        return plan;
    }

    byte[] request() {
        return request;
    }

    byte[] response() {
        return response;
    }

    /** With HPACK, the first header refers to an earlier response's table entry, and the second adds an entry. */
    List<Header> responseHeaders() {
        return List.of(new Header("x-server", "matrix"), new Header("x-call", path));
    }

    void onHeaders(ServerStream stream) {
        arrivals.add(stream);
    }

    void onData(byte[] bytes, boolean isLast) {
        received.writeBytes(bytes);
        if (isLast) {
            fullyReceived.countDown();
            mayFinish.countDown();
        }
    }

    void respond(ServerStream stream) throws InterruptedException {
        holdAt(Hold.WINDOW);
        if (!isEarly) {
            stream.openWindow();
        }
        if (!plan.hasOpenBody()) {
            mayFinish.await();
        }
        holdAt(Hold.RESPONSE_HEADERS);
        stream.headers(responseHeaders());
        stream.data(Arrays.copyOf(response, response.length - 1), false);
        holdAt(Hold.RESPONSE_END);
        mayFinish.await();
        stream.data(new byte[] {response[response.length - 1]}, true);
        if (isEarly) {
            stream.stopUpload();
        }
    }

    /** Sends the whole response without waiting for the rest of the request. */
    void respondEarly() {
        isEarly = true;
        mayRespond.countDown();
        mayFinish.countDown();
    }

    boolean isEarly() {
        return isEarly;
    }

    /** Waits for {@link #resume} if the plan holds the call at this point. */
    void holdAt(Hold point) throws InterruptedException {
        if (plan.hold() == point) {
            (point == Hold.SOCKET ? resumed : mayRespond).await();
        }
    }

    void resume() {
        resumed.countDown();
        mayRespond.countDown();
    }

    /** Returns how many times the request headers have arrived. */
    int arrivals() {
        return arrivals.size();
    }

    boolean hasArrived() {
        return !arrivals.isEmpty();
    }

    boolean isFullyReceived() {
        return fullyReceived.getCount() == 0;
    }

    byte[] received() {
        return received.toByteArray();
    }

    boolean isOpen() {
        return arrivals.stream().anyMatch(ServerStream::isOpen);
    }

    /** Returns the connection on which the request arrived; empty if it has not. */
    Optional<ServerConnection> connection() {
        return arrivals.stream().findFirst().map(ServerStream::connection);
    }

    Http2Responder.Response http2Stream() {
        return (Http2Responder.Response) arrivals.get(0);
    }
}
