package dev.pinwheel.etcd.tests.network;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.transport.apache.ApacheTransportFactory;
import dev.pinwheel.etcd.transport.jetty.JettyTransportFactory;
import dev.pinwheel.etcd.transport.okhttp.OkHttpTransportFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import org.apache.hc.core5.http.HttpHost;
import org.eclipse.jetty.client.HttpProxy;
import org.eclipse.jetty.client.ProxyConfiguration;
import org.eclipse.jetty.client.Socks5Proxy;

/** The combinations of transport and local proxy to test. */
enum ProxySetup {
    APACHE,
    APACHE_ON_CALLER,
    JETTY,
    JETTY_SOCKS,
    JETTY_SOCKS_HTTP2,
    OKHTTP,
    OKHTTP_ON_CALLER,
    OKHTTP_HTTP2,
    OKHTTP_SOCKS_HTTP2_ON_CALLER;

    private static final String LOOPBACK = "127.0.0.1";

    boolean uses(String feature) {
        return name().contains(feature);
    }

    TransportFactory factory(int port) {
        if (uses("APACHE")) {
            HttpHost proxy = new HttpHost(LOOPBACK, port);
            return new ApacheTransportFactory()
                    .customize(builder -> builder.setProxy(proxy))
                    .customizeClassic(builder -> builder.setProxy(proxy));
        }
        if (uses("JETTY")) {
            ProxyConfiguration.Proxy proxy =
                    uses("SOCKS") ? new Socks5Proxy(LOOPBACK, port) : new HttpProxy(LOOPBACK, port);
            return new JettyTransportFactory()
                    .customize(client -> client.getProxyConfiguration().addProxy(proxy));
        }
        Proxy.Type type = uses("SOCKS") ? Proxy.Type.SOCKS : Proxy.Type.HTTP;
        Proxy proxy = new Proxy(type, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return new OkHttpTransportFactory().customize(builder -> builder.proxy(proxy));
    }
}
