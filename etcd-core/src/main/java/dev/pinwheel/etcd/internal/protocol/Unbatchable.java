package dev.pinwheel.etcd.internal.protocol;

/** Ends a batch whose gets have to be sent individually after all (K8.4). Users never see it. */
public final class Unbatchable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Unbatchable() {
        super(null, null, false, false);
    }
}
