package dev.pinwheel.etcd.tck.failover;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.v2.keys.KeysException;
import java.time.Duration;
import java.util.Optional;

/** The result of a call. The failure is empty if the call succeeded. */
record CallResult(Call call, Optional<Throwable> failure, Duration duration) {
    /** Makes a call, and waits for its end. */
    static CallResult of(Call call, Workload workload) {
        long started = System.nanoTime();
        Optional<Throwable> failure = Optional.empty();
        try {
            workload.send(call);
        } catch (Throwable thrown) {
            failure = Optional.of(thrown);
        }
        return new CallResult(call, failure, Duration.ofNanos(System.nanoTime() - started));
    }

    /** Whether etcd answered, successfully or with a refusal. */
    boolean isAnswered() {
        return failure.isEmpty() || failure.get() instanceof KeysException;
    }

    boolean hasOutcome(Outcome outcome) {
        return failure.isPresent() && failure.get() instanceof EtcdException known && known.outcome() == outcome;
    }

    @Override
    public String toString() {
        return "call " + call.number() + " (" + call.operation() + ") after " + duration.toMillis() + " ms: "
                + failure.map(thrown -> String.valueOf(thrown.getMessage())).orElse("success");
    }
}
