package dev.pinwheel.etcd.spring.internal.client;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.spi.ServerText;

/** Tells the operator what to do when etcd rejects a background thread's request. */
public final class Remedies {
    private Remedies() {}

    /**
     * Returns the exception's message, followed by a suggested fix if one is known.
     *
     * @param right the permission that the request needs, such as "read services/"
     */
    public static String explain(RefusedException refusal, String right) {
        if (refusal.reason() == RefusedException.Reason.WRONG_PASSWORD) {
            return refusal.getMessage() + ". Check pinwheel.etcd.username and pinwheel.etcd.password";
        }
        if (refusal.reason() == RefusedException.Reason.PERMISSION_DENIED) {
            return refusal.getMessage() + ". The user needs permission to " + ServerText.printable(right);
        }
        return String.valueOf(refusal.getMessage());
    }
}
