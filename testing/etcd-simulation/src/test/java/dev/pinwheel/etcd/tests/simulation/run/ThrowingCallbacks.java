package dev.pinwheel.etcd.tests.simulation.run;

import java.io.IOException;
import java.util.List;

/** Makes callbacks throw errors and exceptions. This includes checked exceptions, which Kotlin callbacks can throw. */
public final class ThrowingCallbacks {

    private static final String MESSAGE = "injected callback failure";

    private ThrowingCallbacks() {}

    public static void when(boolean fails, long variant) {
        if (fails) {
            List<Throwable> kinds =
                    List.of(new IOException(MESSAGE), new AssertionError(MESSAGE), new IllegalStateException(MESSAGE));
            ThrowingCallbacks.<RuntimeException>sneak(kinds.get(Math.floorMod(variant, kinds.size())));
        }
    }

    @SuppressWarnings("unchecked") // The compiler must not see that the exception is checked.
    private static <T extends Throwable> void sneak(Throwable failure) throws T {
        throw (T) failure;
    }
}
