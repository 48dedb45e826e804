package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.Bytes;
import java.util.Arrays;

/** The value of a guard key, which identifies the kind of request that last wrote it. */
enum GuardMark {
    /**
     * The guard was created. Creation has its own value, because a delayed request can create a deleted guard again,
     * and that must not look like an applied write.
     */
    MADE("c"),
    /** A write was applied. */
    APPLIED(""),
    /** A write's conditions did not hold, and its {@code otherwise} branch was applied. */
    APPLIED_OTHERWISE("0"),
    /** The client has changed only the guard, so that delayed copies of a write can no longer be applied. */
    FENCED("x"),
    /** The guard does not exist. */
    MISSING("-");

    private final String value;

    GuardMark(String value) {
        this.value = value;
    }

    Bytes value() {
        return Bytes.utf8(value);
    }

    static GuardMark of(Bytes value) {
        return Arrays.stream(values())
                .filter(mark -> mark.value().equals(value))
                .findFirst()
                .orElse(MADE); // An unknown value comes from another client, and says nothing about a write.
    }
}
