package dev.pinwheel.etcd.embedded.api.v2;

import java.io.Serial;

/** Thrown when a change cannot be committed because there is no quorum. */
final class NoQuorumException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    NoQuorumException() {
        super("no quorum or no leader", null, false, false);
    }
}
