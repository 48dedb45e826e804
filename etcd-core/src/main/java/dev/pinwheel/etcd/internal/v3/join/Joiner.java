package dev.pinwheel.etcd.internal.v3.join;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.v3.join.Joinable.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Decides which calls share a request, and when it is sent. A call never joins a request that is already in flight, so
 * a read sees every write that completed before the read started. Performs no I/O. Not thread-safe.
 *
 * <p>The owner passes each call to {@link #add} and {@link #markReady}, and sends the batches that {@link #next}
 * returns. When a request finishes, the owner calls {@link #onRequestEnded}, and then {@link #remove} or
 * {@link #requeue} for each call.
 */
public final class Joiner<C extends Joinable> {
    /**
     * Batching stays enabled for this many calls after concurrency drops to {@link JoinRules#fewCalls}. All callers in
     * a batch return at the same time, so a brief dip in concurrency does not mean that the load has ended.
     */
    private static final int COOLDOWN_CALLS = 256;

    /**
     * Retries may have this many requests in flight, even if {@link JoinRules#maxRequests} is lower, so that the halves
     * of a rejected transaction can run in parallel.
     */
    private static final int MAX_RETRY_REQUESTS = 32;

    private final JoinRules rules;
    private final BatchSize size;
    private final AdaptiveWait adaptiveWait = new AdaptiveWait();
    private final Map<Object, ScopeQueue> queues = new HashMap<>();
    private final Set<ScopeQueue> withCalls = new LinkedHashSet<>();
    // The open calls for each key, in order. Only the first call for a key can be sent.
    private final Map<Bytes, SequencedSet<C>> byKey = new HashMap<>();
    private int open;
    private int cooldownLeft;

    /** The queue of calls that may share a transaction with each other, and the number of their requests in flight. */
    private final class ScopeQueue {
        private final Object scope;
        private final Set<C> fresh = new LinkedHashSet<>();
        private final Set<C> repeated = new LinkedHashSet<>();
        private int requests;
        private OptionalLong waitsSince = OptionalLong.empty();

        ScopeQueue(Object scope) {
            this.scope = scope;
        }

        boolean hasRoom() {
            return requests < rules.maxRequests() || (!repeated.isEmpty() && requests < MAX_RETRY_REQUESTS);
        }

        long due() {
            long wait = rules.waitBehind(requests);
            return waitsSince.orElseThrow() + (rules.isAdaptive() ? Math.min(wait, adaptiveWait.limit()) : wait);
        }
    }

    /** Creates an empty joiner. {@code bodyLimit} is the size of the largest response that the client accepts. */
    public Joiner(JoinRules rules, int bodyLimit) {
        this.rules = rules;
        this.size = new BatchSize(rules.maxCalls(), bodyLimit);
    }

    /** Queues a call behind earlier calls for the same key. The call is not sent before {@link #markReady}. */
    public void add(C call) {
        call.state = State.NOT_READY;
        cooldownLeft = ++open > rules.fewCalls() ? COOLDOWN_CALLS : Math.max(0, cooldownLeft - 1);
        adaptiveWait.onCall(open - rules.fewCalls());
        if (call.key.isPresent()) {
            byKey.computeIfAbsent(call.key.get(), _ -> new LinkedHashSet<>(2)).add(call);
        }
    }

    /** Returns whether concurrency has recently exceeded {@link JoinRules#fewCalls}. */
    boolean isBusy() {
        return cooldownLeft > 0;
    }

    /** Allows a call to be sent. Does nothing if the call was removed. */
    public void markReady(C call) {
        if (call.state == State.NOT_READY) {
            if (call.key.isEmpty() || firstOf(call.key.get()).equals(call)) {
                queueFor(call).fresh.add(call);
            }
            call.state = State.WAITING;
        }
    }

    /** Returns the calls of the next request; an empty list if no request is due. */
    public List<C> next(long now) {
        for (ScopeQueue queue : withCalls) {
            if (queue.hasRoom() && isTimeFor(queue, now)) {
                List<C> calls = take(queue.repeated.isEmpty() ? queue.fresh : queue.repeated, now);
                queue.requests++;
                removeIfEmpty(queue);
                return calls;
            }
        }
        return List.of();
    }

    private boolean isTimeFor(ScopeQueue queue, long now) {
        if (cooldownLeft == 0 || queue.requests < rules.normalRequests() || queue.fresh.size() >= size.calls()) {
            return true;
        }
        if (queue.waitsSince.isEmpty()) {
            queue.waitsSince = OptionalLong.of(now);
        }
        return now - queue.due() >= 0;
    }

    private List<C> take(Set<C> waiting, long now) {
        int max = Math.min(size.calls(), waiting.size());
        List<C> calls = new ArrayList<>(max);
        long bytes = 0;
        for (Iterator<C> all = waiting.iterator(); calls.size() < max; ) {
            C call = all.next();
            max = Math.min(max, call.maxBatchSize);
            bytes += call.size;
            if (!calls.isEmpty() && (calls.size() >= max || bytes > BatchSize.MAX_BYTES)) {
                break;
            }
            all.remove();
            call.state = State.SENT;
            call.sentAt = now;
            calls.add(call);
        }
        return calls;
    }

    /**
     * Returns the time by which {@link #next} must be called again. Valid only after {@code next} has returned an empty
     * list.
     */
    OptionalLong due() {
        OptionalLong first = OptionalLong.empty();
        for (ScopeQueue queue : withCalls) {
            if (queue.hasRoom() && (first.isEmpty() || queue.due() - first.getAsLong() < 0)) {
                first = OptionalLong.of(queue.due());
            }
        }
        return first;
    }

    /**
     * Records that the request of {@code calls} has ended, which makes room for another. Later calls for the same keys
     * still wait until {@link #remove} is called.
     */
    public void onRequestEnded(List<C> calls) {
        ScopeQueue queue = requireNonNull(queues.get(calls.get(0).scope), "queue was removed with a request in flight");
        queue.requests--;
        size.onRequestEnded();
        removeIfEmpty(queue);
    }

    /** Records the average size of the results in a response. */
    void onResponse(long bytes) {
        size.onResponse(bytes);
    }

    /** Records that the request of {@code call} was answered now. */
    void onLatency(C call, long now) {
        adaptiveWait.onLatency(now - call.sentAt, now);
    }

    /**
     * Returns the size of the groups in which to retry rejected calls. etcd does not say which operation it rejected,
     * so the joiner halves the group until that operation is alone.
     */
    public int onRefused(List<C> calls, RefusedException refusal) {
        if (refusal.reason() == Reason.TOO_LARGE) {
            size.onTooLarge(calls.size());
        }
        return (calls.size() + 1) / 2;
    }

    /** Queues a call for a retry, ahead of new calls, in a request of at most {@code maxBatchSize} calls. */
    public void requeue(C call, int maxBatchSize) {
        call.state = State.WAITING;
        call.maxBatchSize = maxBatchSize;
        queueFor(call).repeated.add(call);
    }

    /** Forgets a call, and unblocks the next call for its key. Returns false if the joiner does not have the call. */
    public boolean remove(C call) {
        if (call.state == State.OUTSIDE) {
            return false;
        }
        ScopeQueue queue = call.state == State.WAITING ? queues.get(call.scope) : null;
        if (queue != null && (queue.fresh.remove(call) || queue.repeated.remove(call))) {
            removeIfEmpty(queue);
        }
        call.state = State.OUTSIDE;
        open--;
        if (call.key.isPresent()) {
            release(call.key.get(), call);
        }
        return true;
    }

    private void release(Bytes key, C call) {
        boolean wasFirst = firstOf(key).equals(call);
        Set<C> calls = requireNonNull(byKey.get(key));
        calls.remove(call);
        if (calls.isEmpty()) {
            byKey.remove(key);
        } else if (wasFirst && firstOf(key).state == State.WAITING) {
            queueFor(firstOf(key)).fresh.add(firstOf(key));
        }
    }

    private C firstOf(Bytes key) {
        return requireNonNull(byKey.get(key)).getFirst();
    }

    private ScopeQueue queueFor(C call) {
        ScopeQueue queue = queues.computeIfAbsent(call.scope, ScopeQueue::new);
        withCalls.add(queue);
        return queue;
    }

    private void removeIfEmpty(ScopeQueue queue) {
        if (queue.fresh.isEmpty() && queue.repeated.isEmpty()) {
            withCalls.remove(queue);
            queue.waitsSince = OptionalLong.empty();
            if (queue.requests == 0) {
                queues.remove(queue.scope);
            }
        }
    }
}
