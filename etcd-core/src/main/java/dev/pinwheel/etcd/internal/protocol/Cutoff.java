package dev.pinwheel.etcd.internal.protocol;

import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Ends a response of which the client needs only the beginning. The {@link Response} then has the body so far, and no
 * trailers. The body limit ends it in the same way.
 */
@FunctionalInterface
public interface Cutoff {

    /** Returns a test for one attempt. It gets each part of the body, and says whether that is the last one to read. */
    Predicate<ByteBuffer> newTest();
}
