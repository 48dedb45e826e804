package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Writes the values of one leader. Each write needs the key to be unchanged, so no copy of it that arrives late can
 * overwrite a later one. Thread-safe.
 */
final class LeaderValueWrites {
    private final KvOperations operations;
    private final HeldPlace holding;

    /** The latest revision of the key that a response has shown. */
    private final AtomicLong modified;

    private record Answer(Txn.Result result, boolean isRepeated) {}

    LeaderValueWrites(KvOperations operations, HeldPlace holding) {
        this.operations = operations;
        this.holding = holding;
        this.modified = new AtomicLong(holding.token());
    }

    /**
     * Writes a value.
     *
     * @param lost makes the exception for a leader whose key is gone
     */
    Steps<Boolean> write(Bytes value, Function<Outcome, LockLostException> lost) {
        return write(value, modified.get(), false, lost);
    }

    private Steps<Boolean> write(
            Bytes value, long seen, boolean wasInDoubt, Function<Outcome, LockLostException> lost) {
        ApiCall<Txn.Result> commit = operations.commitRepeatably(
                holding.queue().write(holding.lease().id(), holding.token(), seen, value));
        ApiCall<Answer> write = new ApiCall<>(
                commit.request(),
                (request, response) -> new Answer(commit.reader().read(request, response), response.isRepeated()));
        return write.then(
                answer -> {
                    if (answer.result().succeeded()) {
                        return written(answer.result().header().revision());
                    }
                    boolean isInDoubt = wasInDoubt || answer.isRepeated();
                    KeyValue now = answer.result()
                            .get(0)
                            .first()
                            .filter(entry -> entry.createRevision() == holding.token())
                            .orElseThrow(() -> lost.apply(isInDoubt ? Outcome.UNKNOWN : Outcome.NOT_APPLIED));
                    return answer.isRepeated() && now.valueBytes().equals(value)
                            ? written(now.modRevision())
                            : write(value, now.modRevision(), isInDoubt, lost);
                },
                failure -> {
                    throw wasInDoubt ? WorkFailures.unknown(failure) : failure;
                });
    }

    private Steps<Boolean> written(long revision) {
        modified.accumulateAndGet(revision, Math::max);
        return Steps.done(true);
    }
}
