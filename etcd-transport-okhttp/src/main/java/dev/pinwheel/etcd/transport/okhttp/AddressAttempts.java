package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.support.ConnectFailures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import okhttp3.Interceptor;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * Shares the connect timeout among a host's addresses, and reports the failure that explains the problem. On its own,
 * OkHttp always reports the first address's failure. Thread-safe.
 */
final class AddressAttempts {
    private static final int MAX_SHARE_MILLIS = 1_500; // Allows for one lost SYN, which Linux resends after 1 s.

    // OkHttp connects on the interceptor's thread, but does not pass the call to the socket.
    private static final ThreadLocal<@Nullable AddressAttempts> CURRENT = new ThreadLocal<>();

    private final List<InetAddress> resolved = new ArrayList<>();
    private final Set<InetAddress> tried = new HashSet<>();
    private final List<IOException> failures = new ArrayList<>();
    private final ConnectFailures<IOException> ranking = new ConnectFailures<>();
    private final boolean hasOwnSockets;
    private @Nullable IOException toReport;

    private AddressAttempts(boolean hasOwnSockets) {
        this.hasOwnSockets = hasOwnSockets;
    }

    /**
     * An application interceptor.
     *
     * @param hasOwnSockets false if a customizer has replaced {@link TcpSocketFactory}
     */
    static Response intercept(Interceptor.Chain chain, boolean hasOwnSockets) throws IOException {
        AddressAttempts attempts = new AddressAttempts(hasOwnSockets);
        ExchangeProgress progress = ExchangeProgress.of(chain.call());
        progress.reportAddressesTo(attempts);
        CURRENT.set(attempts);
        try {
            return chain.proceed(chain.request());
        } catch (IOException failure) {
            throw attempts.explain(failure, progress.isTimedOut());
        } finally {
            CURRENT.remove();
        }
    }

    /** Shortens the timeout of a TCP connect if this thread's call has another address to try afterwards. */
    static int shareOf(int millis) {
        AddressAttempts attempts = CURRENT.get();
        boolean hasAnother = attempts != null && attempts.untriedCount() > 1;
        return hasAnother && millis > 0 ? Math.min(MAX_SHARE_MILLIS, (millis + 1) / 2) : millis;
    }

    private synchronized int untriedCount() {
        return resolved.size() - tried.size();
    }

    synchronized void onResolved(List<InetAddress> addresses) {
        resolved.clear();
        resolved.addAll(addresses);
    }

    synchronized void onFailed(InetSocketAddress address, Proxy proxy, IOException failure, boolean isHandshaking) {
        tried.add(address.getAddress());
        failures.add(failure);
        // TcpSocket.connect throws only subclasses, so a plain SocketException comes from the HTTP/2 preface.
        boolean isPrefaceFailure = hasOwnSockets && failure.getClass() == SocketException.class;
        boolean isTunnelFailure = proxy.type() == Proxy.Type.HTTP && failure.getClass() == IOException.class;
        toReport = ranking.add(failure, isHandshaking || isPrefaceFailure || isTunnelFailure);
    }

    /**
     * Returns the failure to report, which is {@code thrown} if the call did not fail while connecting.
     *
     * @param isTimedOut whether the connect timeout has cancelled the call, which can happen between two addresses
     */
    private synchronized IOException explain(IOException thrown, boolean isTimedOut) {
        return toReport != null && (isTimedOut || failures.contains(thrown)) ? toReport : thrown;
    }
}
