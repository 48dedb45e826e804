package dev.pinwheel.etcd.internal.observe;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.CallObserver.Observation;
import dev.pinwheel.etcd.EndpointFailure;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the attempts of one application call, which may span several requests, for the observers. Thread-safe. */
public final class ObservedCall {
    /** The operation that waits for a lock. */
    public static final String ACQUIRE = "Lock/Acquire";

    /** The operation that waits for a leadership. */
    public static final String CAMPAIGN = "Election/Campaign";

    /** Caps the recorded failures, because a lock acquisition can keep retrying through hours of outage. */
    private static final int MAX_ATTEMPTS = 16;

    private final boolean waitsForLock;
    private final AtomicReference<List<EndpointFailure>> failures = new AtomicReference<>(List.of());
    private volatile @Nullable URI answered;

    /** Cleared when the call ends, so that a lock or lease does not retain the tracing span that acquired it. */
    private final AtomicReference<@Nullable Observation> observation;

    private record Named(String operation, Object subject) implements CallObserver.Call {
        @Override
        public String description() {
            return String.valueOf(subject);
        }

        @Override
        public boolean waitsForLock() {
            return operation.equals(ACQUIRE) || operation.equals(CAMPAIGN);
        }
    }

    private record Ended(
            Optional<URI> endpoint, List<EndpointFailure> failedAttempts, Optional<Throwable> failure, boolean gaveUp)
            implements CallObserver.Result {}

    /** Tells the observers that a call starts. */
    public ObservedCall(Observers observers, String operation, Object subject) {
        Named call = new Named(operation, subject); // Not kept, because the subject may be a large request.
        this.waitsForLock = call.waitsForLock();
        this.observation = new AtomicReference<>(observers.started(call));
    }

    public void answered(URI endpoint) {
        answered = endpoint;
    }

    public void attemptFailed(EndpointFailure failure) {
        failures.updateAndGet(before -> before.size() < MAX_ATTEMPTS
                ? Stream.concat(before.stream(), Stream.of(failure)).toList()
                : before);
    }

    /** Runs a blocking call or starts an asynchronous one. Ends the observation if {@code work} throws. */
    public <T> T run(Supplier<T> work) {
        try {
            return work.get();
        } catch (Throwable thrown) {
            end(null, thrown);
            throw thrown;
        }
    }

    public void end(@Nullable Object result, @Nullable Throwable failure) {
        Observation open = observation.getAndSet(null);
        if (open != null) {
            boolean gaveUp = waitsForLock && result instanceof Optional<?> lock && lock.isEmpty();
            open.ended(new Ended(
                    Optional.ofNullable(answered),
                    requireNonNull(failures.get()),
                    Optional.ofNullable(failure),
                    gaveUp));
        }
    }
}
