package dev.pinwheel.etcd.spi;

import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;

/**
 * Chooses the server name indication (SNI) for a TLS handshake. By default, the JDK omits SNI if the host name has no
 * dot.
 */
public final class ServerNames {
    private ServerNames() {}

    /**
     * Returns the value for {@link SSLParameters#setServerNames}. It is empty for an IP address, and for a name that
     * TLS does not allow, such as one with an underscore.
     *
     * @param name the configured server name, or else the host of the request's URI
     */
    public static List<SNIServerName> indication(String name) {
        if (HttpUris.isAddress(name)) {
            return List.of();
        }
        try {
            return List.of(new SNIHostName(name.endsWith(".") ? name.substring(0, name.length() - 1) : name));
        } catch (IllegalArgumentException notAllowed) {
            return List.of();
        }
    }

    /**
     * Sets the parameters' server names to {@link #indication} unless they are already set. Returns {@code parameters}.
     */
    public static SSLParameters indicating(String name, SSLParameters parameters) {
        List<SNIServerName> present = parameters.getServerNames();
        if (present == null || present.isEmpty()) {
            parameters.setServerNames(indication(name));
        }
        return parameters;
    }

    /**
     * Checks that {@code name} is a host name or an IP address, and returns it.
     *
     * @throws IllegalArgumentException if it is neither a host name nor an IP address
     */
    public static String requireValid(String name) {
        boolean isIpv6 = name.matches("[0-9A-Fa-f]{0,4}(:[0-9A-Fa-f]{0,4}){1,6}:[0-9A-Fa-f.]{0,15}");
        if (name.length() > 254 || !(isIpv6 || name.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*\\.?"))) {
            throw new IllegalArgumentException(
                    "server name must be a hostname without a scheme, port or wildcard: \"" + ServerText.printable(name)
                            + "\". Use a name that the certificate is valid for, such as etcd.example.com");
        }
        return name;
    }
}
