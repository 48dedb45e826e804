package dev.pinwheel.etcd.embedded.wire.server;

/** Ends the parsing of an invalid request. {@link RequestParser} catches it. */
final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Refusal refusal;

    RefusedException(Refusal refusal) {
        super(refusal.toString(), null, false, false);
        this.refusal = refusal;
    }

    Refusal refusal() {
        return refusal;
    }
}
