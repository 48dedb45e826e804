package dev.pinwheel.etcd.transport.okhttp;

import static java.util.Objects.requireNonNullElse;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.util.function.Consumer;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * Connects directly unless a customizer sets a proxy or a proxy selector. {@link Proxy#NO_PROXY} cannot simply be the
 * default, because OkHttp ignores the selector whenever a proxy is set. OkHttp's builder has no getters, so two marker
 * values show what the customizer left unchanged.
 */
final class ProxySettings {
    private static final ProxySelector UNSET_SELECTOR = ProxySelector.of(null);

    private ProxySettings() {}

    /** Runs the customizer, and fills in the proxy settings that it did not set. */
    static void customize(OkHttpClient.Builder builder, Consumer<OkHttpClient.Builder> customizer) {
        customizer.accept(builder.proxy(new UnsetProxy()).proxySelector(UNSET_SELECTOR));
        Proxy proxy = builder.build().proxy();
        boolean hasSelector = !UNSET_SELECTOR.equals(builder.proxy(null).build().proxySelector());
        if (proxy instanceof UnsetProxy) {
            builder.proxy(hasSelector ? null : Proxy.NO_PROXY);
        } else if (proxy != null) {
            builder.proxy(proxy);
        } else if (!hasSelector) { // In OkHttp, proxy(null) on its own asks for the JVM's selector.
            builder.proxySelector(requireNonNullElse(ProxySelector.getDefault(), UNSET_SELECTOR));
        }
    }

    /** Behaves like {@link Proxy#NO_PROXY}, in case a customizer builds a client of its own from the builder. */
    private static final class UnsetProxy extends Proxy {
        UnsetProxy() {
            super(Type.HTTP, InetSocketAddress.createUnresolved("unused", 0)); // The constructor rejects DIRECT.
        }

        @Override
        public Type type() {
            return Type.DIRECT;
        }

        @Override
        public @Nullable SocketAddress address() {
            return null;
        }
    }
}
