package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.recipes.Sequence;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Hands out numbers from reserved blocks. The key {@code NAME} holds the first unreserved number. A block is never used
 * if its write failed, so an unknown outcome can only cause a gap. Thread-safe.
 */
final class BlockSequence implements Sequence {
    private final Context context;
    private final String name;
    private final int blockSize;

    // This object's monitor guards the fields below.
    private long next;
    private long end;

    /**
     * The latest block reservation. One thread makes it while the others wait and share its failure, so that during an
     * outage they fail after one deadline rather than one deadline each.
     */
    private CompletableFuture<Optional<EtcdException>> reservation =
            CompletableFuture.completedFuture(Optional.empty());

    BlockSequence(Context context, String name, int blockSize) {
        this.context = context;
        this.name = name;
        this.blockSize = blockSize;
    }

    @Override
    public long next() {
        while (true) {
            CompletableFuture<Optional<EtcdException>> current;
            boolean isOwn;
            synchronized (this) {
                if (next < end) {
                    return next++;
                }
                isOwn = reservation.isDone();
                if (isOwn) {
                    reservation = new CompletableFuture<>();
                }
                current = reservation;
            }
            if (isOwn) {
                return reserve(current);
            }
            context.await(current, RecipeSupport.FOR_EVER, this);
            current.join().ifPresent(failure -> {
                throw failure;
            });
        }
    }

    /** Reserves a block, and returns its first number. */
    private long reserve(CompletableFuture<Optional<EtcdException>> own) {
        try {
            long first = context.etcd().kv().transact(transaction -> {
                long free = transaction.get(name).map(this::firstFree).orElse(1L);
                requireUnused(free);
                transaction.put(name, Long.toString(free + blockSize));
                return free;
            });
            synchronized (this) {
                next = first + 1;
                end = first + blockSize;
            }
            return first;
        } catch (EtcdException thrown) {
            EtcdException failure = Context.nameIfDenied(this, thrown);
            if (!(failure instanceof CallCancelledException)) {
                own.complete(Optional.of(failure));
            }
            throw failure;
        } finally {
            own.complete(Optional.empty());
        }
    }

    /**
     * Throws if the key has gone back to numbers that this instance has passed. Continuing at {@link #end} would not be
     * safe, because other processes may have reserved higher numbers.
     */
    private synchronized void requireUnused(long free) {
        if (free < end) {
            throw new RefusedException(
                    RefusedException.Reason.ALREADY_EXISTS,
                    this + " would repeat numbers: it has returned " + (end - 1) + ", but etcd would continue at "
                            + free + ". Its key was deleted, lowered or restored from a backup. Set the key to a"
                            + " number above all that any process has reserved");
        }
    }

    private long firstFree(KeyValue entry) {
        long free = parse(StoredKeys.text(entry.valueBytes()));
        if (free < 1 || free > Long.MAX_VALUE - blockSize || entry.leaseId() != 0) {
            throw new RefusedException(
                    RefusedException.Reason.ALREADY_EXISTS,
                    "the key for " + this + " must have no lease and must contain a number from 1 to "
                            + (Long.MAX_VALUE - blockSize) + ". Use a different name, or set the key to the"
                            + " next unused number");
        }
        return free;
    }

    private static long parse(String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException noNumber) {
            return 0; // Discard the exception, because it quotes the value, which may be a secret.
        }
    }

    @Override
    public String toString() {
        return "sequence " + Bytes.utf8(name);
    }
}
