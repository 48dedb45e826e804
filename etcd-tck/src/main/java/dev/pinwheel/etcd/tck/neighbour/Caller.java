package dev.pinwheel.etcd.tck.neighbour;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;

/** A thread that makes one blocking call in the way that the client does. */
record Caller(Thread thread, RecordingListener listener) {

    /** Starts the call, and waits for onStart. */
    static Caller start(HttpRequest request, long demand, Transport transport, Fixture fixture)
            throws InterruptedException {
        RecordingListener listener = RecordingListener.demanding(demand, fixture.timeouts());
        Runnable call = fixture.factory().capabilities().contains(Capability.CALLER_RUNS)
                ? () -> transport.executeOnCaller(request, listener)
                : () -> executeAndWait(request, listener, transport, fixture);
        Thread thread = DaemonThread.start("tck-caller", call);
        listener.awaitStart();
        return new Caller(thread, listener);
    }

    private static void executeAndWait(
            HttpRequest request, RecordingListener listener, Transport transport, Fixture fixture) {
        transport.execute(request, listener);
        try {
            listener.endsWithin(fixture.timeouts().longTimeout());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            listener.cancel();
        }
    }
}
