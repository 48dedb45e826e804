package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;

/** One step in handling an event on HttpCore's I/O thread. */
@FunctionalInterface
interface IoStep {

    void run() throws IOException;

    /**
     * Runs a step, wrapping any {@link LinkageError} so that it fails one connection instead of killing the I/O thread.
     */
    static void runGuarded(IoStep step) throws IOException {
        try {
            step.run();
        } catch (LinkageError error) {
            throw Failures.asException(error);
        }
    }
}
