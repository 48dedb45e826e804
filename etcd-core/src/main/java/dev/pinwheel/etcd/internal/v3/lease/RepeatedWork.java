package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Work that acquires something, and is repeated in an outage until its deadline. */
final class RepeatedWork<T> {
    private final String what;
    private final Function<Calls, CompletableFuture<T>> work;
    private final Consumer<T> discard;
    private final Pauses pauses;
    private final TimedRetries retries;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    private RepeatedWork(
            String what,
            Function<Calls, CompletableFuture<T>> work,
            Consumer<T> discard,
            Pauses pauses,
            TimedRetries retries) {
        this.what = what;
        this.work = work;
        this.discard = discard;
        this.pauses = pauses;
        this.retries = retries;
    }

    /**
     * Starts the work. Cancelling the result ends it.
     *
     * @param what names the work in messages
     * @param calls limits the time for all attempts
     * @param work starts one attempt
     * @param discard gets what was acquired after the cancellation
     */
    static <T> CompletableFuture<T> start(
            String what,
            Calls calls,
            Pauses pauses,
            RandomGenerator random,
            Function<Calls, CompletableFuture<T>> work,
            Consumer<T> discard) {
        RepeatedWork<T> repeated = new RepeatedWork<>(what, work, discard, pauses, new TimedRetries(calls, random));
        repeated.attempt();
        return repeated.result;
    }

    private void attempt() {
        if (!result.isDone()) {
            Futures.whenDone(
                    work.apply(retries.calls()),
                    (acquired, failure) -> {
                        if (failure != null) {
                            failed(failure);
                        } else if (!result.complete(acquired)) {
                            discard.accept(acquired);
                        }
                    },
                    this::broke);
        }
    }

    private void broke(Throwable thrown) {
        if (!result.completeExceptionally(Outcomes.broken(what, thrown, Outcome.UNKNOWN))) {
            Futures.log(thrown);
        }
    }

    private void failed(Throwable failure) {
        Optional<Duration> pause = retries.pauseAfter(failure);
        if (pause.isPresent()) {
            pauses.after(pause.get(), () -> Futures.guard(this::attempt, this::broke));
        } else {
            result.completeExceptionally(retries.result(failure));
        }
    }
}
