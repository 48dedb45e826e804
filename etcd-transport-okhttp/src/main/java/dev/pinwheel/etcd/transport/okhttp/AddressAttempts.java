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
 * Makes one call try each address of its host, and report the failure that explains the problem. On their own, OkHttp 4
 * gives up after the first address, and OkHttp 5 always reports the first address's failure. Thread-safe.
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
    private volatile boolean isRetrying;

    private AddressAttempts(boolean hasOwnSockets) {
        this.hasOwnSockets = hasOwnSockets;
    }

    /**
     * An application interceptor. It retries only after a failed connect, so it never sends a request twice.
     *
     * @param hasOwnSockets false if a customizer has replaced {@link TcpSocketFactory}
     */
    static Response intercept(Interceptor.Chain chain, boolean hasOwnSockets) throws IOException {
        AddressAttempts attempts = new AddressAttempts(hasOwnSockets);
        ExchangeProgress progress = ExchangeProgress.of(chain.call());
        progress.reportAddressesTo(attempts);
        while (true) {
            int triedBefore = attempts.triedCount();
            CURRENT.set(attempts);
            try {
                return chain.proceed(chain.request());
            } catch (IOException failure) {
                IOException explanation = attempts.explain(failure, progress.isTimedOut());
                if (explanation == null) {
                    throw failure;
                }
                if (!attempts.canTryAnother(triedBefore)
                        || chain.call().isCanceled()
                        || Thread.currentThread().isInterrupted()) {
                    throw explanation;
                }
                attempts.isRetrying = true;
            } finally {
                CURRENT.remove();
            }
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

    /** Whether OkHttp has given up once, and this class has made it try another address. */
    boolean isRetrying() {
        return isRetrying;
    }

    /** Records the result of a DNS lookup. Returns the addresses that this call has not tried, or else all of them. */
    synchronized List<InetAddress> onResolved(List<InetAddress> addresses) {
        resolved.clear();
        resolved.addAll(addresses);
        List<InetAddress> untried = new ArrayList<>(addresses);
        untried.removeAll(tried);
        return untried.isEmpty() ? addresses : untried;
    }

    synchronized void onFailed(InetSocketAddress address, Proxy proxy, IOException failure, boolean isHandshaking) {
        tried.add(address.getAddress());
        failures.add(failure);
        // TcpSocket.connect throws only subclasses, so a plain SocketException comes from the HTTP/2 preface.
        boolean isPrefaceFailure = hasOwnSockets && failure.getClass() == SocketException.class;
        boolean isTunnelFailure = proxy.type() == Proxy.Type.HTTP && failure.getClass() == IOException.class;
        toReport = ranking.add(failure, isHandshaking || isPrefaceFailure || isTunnelFailure);
    }

    private synchronized int triedCount() {
        return tried.size();
    }

    /** Also requires progress, because OkHttp can resolve a proxy's addresses and then take another route. */
    private synchronized boolean canTryAnother(int triedBefore) {
        return tried.size() > triedBefore && !tried.containsAll(resolved);
    }

    /**
     * Returns the failure to report instead of {@code thrown}, or null if the call did not fail while connecting.
     *
     * @param isTimedOut whether the connect timeout has cancelled the call, which can happen between two addresses
     */
    private synchronized @Nullable IOException explain(IOException thrown, boolean isTimedOut) {
        return isTimedOut || failures.contains(thrown) ? toReport : null;
    }
}
