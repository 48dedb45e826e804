package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.Bytes;
import java.util.Arrays;

/** Who has changed a guard last. */
enum GuardMark {
    /** The client has made it. Differs from a write's mark, because a late copy can make a deleted guard again. */
    MADE("c"),
    /** A write. */
    APPLIED(""),
    /** A write whose conditions did not hold, with its other branch. */
    APPLIED_OTHERWISE("0"),
    /** A fence, which keeps late copies of a write from being applied. */
    FENCED("x"),
    /** None: the guard does not exist. */
    MISSING("-");

    private final String value;

    GuardMark(String value) {
        this.value = value;
    }

    /** Returns the guard's value. */
    Bytes value() {
        return Bytes.utf8(value);
    }

    static GuardMark of(Bytes value) {
        return Arrays.stream(values())
                .filter(mark -> mark.value().equals(value))
                .findFirst()
                .orElse(MADE); // Another client has written it, so it says nothing about a write.
    }
}
