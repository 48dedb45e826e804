package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Applies changes of users, members and alarms, which take effect on all members at once. */
final class SharedChanges {
    private final V3Member member;

    SharedChanges(V3Member member) {
        this.member = member;
    }

    /** Applies a change. Without a quorum, the result is a timeout. */
    <T> CompletableFuture<T> apply(Call call, Supplier<T> change) {
        return read(call, change).thenApply(result -> {
            call.record().applied();
            return result;
        });
    }

    /** Reads the shared state, which needs a quorum, too. */
    <T> CompletableFuture<T> read(Call call, Supplier<T> read) {
        Optional<T> result = member.replica().change(internalChanges -> read.get());
        return result.map(CompletableFuture::completedFuture).orElseGet(() -> {
            CompletableFuture<T> late = new CompletableFuture<>();
            call.schedule(
                    member.cluster().timeouts().request(),
                    () -> late.completeExceptionally(new RequestException(RequestError.TIMEOUT)));
            return late;
        });
    }
}
