package dev.pinwheel.etcd.internal.v3.lease;

import java.util.function.Supplier;

/** Hands a lease, or something that has one, to the application. */
public final class Handover {
    private Handover() {}

    /** Makes the object that the application will close. If that throws, frees the lease: no one else could. */
    public static <T> T of(Supplier<T> handle, Runnable free) {
        try {
            return handle.get();
        } catch (Throwable thrown) {
            free.run();
            throw thrown;
        }
    }
}
