package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.EventListener;

/**
 * Cancels a call if its caller is interrupted while connecting. Polls the interrupt flag, because the plain sockets
 * used for SOCKS and for HTTP/2 with prior knowledge ignore interrupts. Each call has its own instance. Thread-safe.
 */
final class ConnectInterrupts extends EventListener {
    private static final int CHECK_MILLIS = 20;

    private final Thread caller;
    private final ScheduledExecutorService timer;
    private volatile boolean isConnecting;

    ConnectInterrupts(Thread caller, ScheduledExecutorService timer) {
        this.caller = caller;
        this.timer = timer;
    }

    @Override
    public void connectStart(Call call, InetSocketAddress address, Proxy proxy) {
        if (Thread.currentThread() == caller && !isConnecting) {
            isConnecting = true;
            check(call);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // After the connect, the task does nothing.
    private void check(Call call) {
        if (!isConnecting) {
            return;
        }
        if (caller.isInterrupted()) {
            call.cancel();
        } else {
            timer.schedule(() -> check(call), CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void connectionAcquired(Call call, Connection connection) {
        isConnecting = false;
    }

    @Override
    public void callFailed(Call call, IOException failure) {
        isConnecting = false;
    }

    /** OkHttp also fires this event, rather than {@code callFailed}, if the call throws an unchecked exception. */
    @Override
    public void callEnd(Call call) {
        isConnecting = false;
    }
}
