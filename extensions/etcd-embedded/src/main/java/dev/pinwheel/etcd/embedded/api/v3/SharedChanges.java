package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Applies changes to users, members and alarms. All members share this state, so they see a change simultaneously. */
final class SharedChanges {
    private static final Range ANY_READ = Range.of(Bytes.utf8("any"));

    private final V3Member member;

    SharedChanges(V3Member member) {
        this.member = member;
    }

    /** Applies a change, or times out if there is no quorum. */
    <T> CompletableFuture<T> apply(Call call, Supplier<T> change) {
        return read(call, change).thenApply(result -> {
            call.record().applied();
            return result;
        });
    }

    /**
     * Like {@link #read}, for calls that etcd starts with a linearizable read: during an election, they fail as soon as
     * there is a new leader. A member that is held back still responds, so that a test can log in and read its stale
     * data.
     */
    <T> CompletableFuture<T> readLinearizable(Call call, Supplier<T> read) {
        Optional<T> result = member.replica().change(_ -> read.get());
        return result.map(CompletableFuture::completedFuture)
                .orElseGet(() -> member.store().execute(ANY_READ).thenCompose(_ -> read(call, read)));
    }

    /** Reads the shared state, or times out if there is no quorum. */
    <T> CompletableFuture<T> read(Call call, Supplier<T> read) {
        Optional<T> result = member.replica().change(_ -> read.get());
        return result.map(CompletableFuture::completedFuture).orElseGet(() -> {
            CompletableFuture<T> late = new CompletableFuture<>();
            call.schedule(
                    member.cluster().timeouts().request(),
                    () -> late.completeExceptionally(new RequestException(RequestError.TIMEOUT)));
            return late;
        });
    }
}
