package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;

/** A part of the handling of an event on HttpCore's I/O thread. */
@FunctionalInterface
interface IoStep {

    void run() throws IOException;

    /** Runs a step, so that a version conflict fails only its connection. */
    static void runGuarded(IoStep step) throws IOException {
        try {
            step.run();
        } catch (LinkageError error) {
            throw Failures.asException(error);
        }
    }
}
