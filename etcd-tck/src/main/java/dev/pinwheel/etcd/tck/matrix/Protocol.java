package dev.pinwheel.etcd.tck.matrix;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import java.util.Optional;
import java.util.Set;

/** How a cell's transport talks to its server. */
public enum Protocol {
    HTTP_1,
    HTTP_1_TLS,
    HTTP_2,
    HTTP_2_TLS;

    public boolean isHttp2() {
        return this == HTTP_2 || this == HTTP_2_TLS;
    }

    boolean hasTls() {
        return this == HTTP_1_TLS || this == HTTP_2_TLS;
    }

    /** Returns the value of the {@code http2} option that selects this protocol; empty if the transport lacks it. */
    Optional<Http2> option(Set<Capability> capabilities, boolean speaksHttp1) {
        if (!isHttp2()) {
            return speaksHttp1 ? Optional.of(Http2.OFF) : Optional.empty();
        }
        if (capabilities.contains(Capability.GRPC) || !speaksHttp1) {
            return Optional.of(Http2.PRIOR_KNOWLEDGE);
        }
        return hasTls() && capabilities.contains(Capability.HTTP2) ? Optional.of(Http2.NEGOTIATE) : Optional.empty();
    }
}
