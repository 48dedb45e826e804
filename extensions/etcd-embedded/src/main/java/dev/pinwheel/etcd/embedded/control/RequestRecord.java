package dev.pinwheel.etcd.embedded.control;

import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.journal.Effect;
import dev.pinwheel.etcd.embedded.journal.Entry;
import dev.pinwheel.etcd.embedded.request.ReceivedRequest;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The journal's record of one request. Thread-safe.
 *
 * <p>The cluster can apply a change after the client got a timeout, so the effect can change after the response.
 */
public final class RequestRecord {
    private static final long PROBE = -1;

    private final long number;
    private final int size;
    private final Supplier<ReceivedRequest> request;
    private Effect effect = Effect.PENDING;
    private OptionalLong appliedIndex = OptionalLong.empty();
    private OptionalInt status = OptionalInt.empty();
    private Optional<Fault> fault = Optional.empty();

    RequestRecord(long number, int size, Supplier<ReceivedRequest> request) {
        this.number = number;
        this.size = size;
        this.request = request;
    }

    /** Returns a placeholder record that does not belong to a journal. */
    public static RequestRecord unrecorded() {
        return new RequestRecord(0, 0, () -> {
            throw new IllegalStateException("this request was not recorded");
        });
    }

    /** Returns a record for a client's background probe. It is not added to the journal. */
    static RequestRecord ofProbe(Supplier<ReceivedRequest> request) {
        return new RequestRecord(PROBE, 0, request);
    }

    /** Decodes the request. */
    public ReceivedRequest request() {
        return request.get();
    }

    /**
     * Records that the request changed keys at this v2 index or v3 revision. Keeps the highest value, because a lagging
     * member can report one of the request's earlier changes again.
     */
    public synchronized void applied(long index) {
        effect = Effect.APPLIED;
        appliedIndex = OptionalLong.of(Math.max(index, appliedIndex.orElse(index)));
    }

    /** Records that the request changed users, roles, members or alarms. */
    public synchronized void applied() {
        effect = Effect.APPLIED;
    }

    public synchronized void refused() {
        end(Effect.REFUSED);
    }

    public synchronized void changedNothing() {
        end(Effect.NONE);
    }

    public synchronized void answered(int responseStatus) {
        status = OptionalInt.of(responseStatus);
    }

    public synchronized void hitBy(Fault injected) {
        fault = Optional.of(injected);
    }

    boolean isProbe() {
        return number == PROBE;
    }

    int size() {
        return size;
    }

    synchronized Entry entry() {
        return new Entry(number, request.get(), effect, appliedIndex, status, fault);
    }

    /** Sets the effect only if it is still pending, so that an applied change is never overwritten. */
    private void end(Effect newEffect) {
        if (effect == Effect.PENDING) {
            effect = newEffect;
        }
    }
}
