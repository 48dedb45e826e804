package dev.pinwheel.etcd.internal.old;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.spi.TlsConfig;
import org.jspecify.annotations.NullMarked;

/** Converts the argument of the old builder's method {@code tls}, which the build generates. */
@NullMarked
public final class OldTls {
    private OldTls() {}

    /** Returns the same trust, client certificate and check of host names. */
    public static Tls of(TlsConfig config) {
        Tls tls = Tls.of(config.context(), config.trustManager());
        return config.verifyHostname() ? tls : tls.withoutHostnameVerification();
    }
}
