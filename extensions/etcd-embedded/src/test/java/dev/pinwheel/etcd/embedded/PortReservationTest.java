package dev.pinwheel.etcd.embedded;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class PortReservationTest {

    /** The listener stands for the copy of the socket in a process that is starting. */
    @Test
    void afterListener_waitsUntilThePortIsFree() throws Exception {
        InetSocketAddress address;
        FutureTask<PortReservation> reserving;
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = (InetSocketAddress) listener.getLocalSocketAddress();
            reserving = new FutureTask<>(() -> PortReservation.afterListener(address));
            Thread thread = new Thread(reserving, "reserving");
            thread.start();
            await().until(() -> reserving.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        }

        try (PortReservation port = reserving.get()) {
            assertThat(port.address()).isEqualTo(address);
        }
    }
}
