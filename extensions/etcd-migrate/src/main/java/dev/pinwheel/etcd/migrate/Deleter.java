package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.migrate.Deletion.Reason;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Deletes v2 nodes in parallel. A key is only deleted if its modified index is unchanged, and a directory only if it is
 * empty.
 */
final class Deleter implements AutoCloseable {
    private static final int THREADS = 16;
    private static final int NODES_PER_REPORT = 256;
    private static final Duration TIME_TO_FINISH = Duration.ofSeconds(5);

    private final KeysApi keys;
    private final Retry retry;
    private final LongConsumer progress;
    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> V2Migration.daemon("delete", task));
    private final AtomicLong deleted = new AtomicLong();
    private final Map<String, Reason> refused = new ConcurrentHashMap<>();
    private final Set<String> lost = new ConcurrentSkipListSet<>();

    Deleter(KeysApi keys, Retry retry, LongConsumer progress) {
        this.keys = keys;
        this.retry = retry;
        this.progress = progress;
    }

    long keysDeleted() {
        return deleted.get();
    }

    Optional<Reason> refusal(String path) {
        return Optional.ofNullable(refused.get(path));
    }

    void deleteAll(List<Node> nodes) {
        try {
            for (int i = 0; i < nodes.size(); i += NODES_PER_REPORT) {
                List<Future<?>> running = new ArrayList<>();
                for (Node node : nodes.subList(i, Math.min(nodes.size(), i + NODES_PER_REPORT))) {
                    running.add(executor.submit(() -> delete(node)));
                }
                for (Future<?> deletion : running) {
                    deletion.get();
                }
                progress.accept(deleted.get());
            }
        } catch (ExecutionException | InterruptedException failed) {
            finishRunning();
            MigrationException failure = failed instanceof ExecutionException inTask
                    ? MigrationException.of(inTask)
                    : MigrationException.interrupted((InterruptedException) failed);
            throw lost.isEmpty() ? failure : lostKeys(failure);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    /**
     * Drops queued deletes, and gives running ones time to finish. Interrupting one between the delete and
     * {@link #restore} would lose a key.
     */
    private void finishRunning() {
        executor.getQueue().clear();
        executor.shutdown();
        try {
            executor.awaitTermination(TIME_TO_FINISH.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private MigrationException lostKeys(MigrationException cause) {
        return new MigrationException(
                "a v2 client replaced the directories " + lost + " with keys of the same name."
                        + " Those keys were deleted instead and may not have been restored."
                        + " Stop that client, write the keys to v3, and rerun this step",
                cause);
    }

    private void delete(Node node) {
        DeleteOptions options = node.dir() ? DeleteOptions.dir() : DeleteOptions.prevIndex(node.modifiedIndex());
        Optional<Node> before = Optional.empty();
        try {
            before = retry.get(() -> keys.delete(node.key(), options)).prevNode();
            deleted.addAndGet(node.dir() ? 0 : 1);
        } catch (IllegalArgumentException tooLong) {
            refused.put(node.key(), Reason.UNREADABLE);
        } catch (KeysException e) {
            switch (e.code()) {
                case KEY_NOT_FOUND -> deleted.addAndGet(node.dir() ? 0 : 1); // An earlier attempt was applied.
                case DIRECTORY_NOT_EMPTY -> refused.put(node.key(), Reason.HIDDEN);
                case COMPARE_FAILED, NOT_A_FILE, NOT_A_DIRECTORY -> refused.put(node.key(), Reason.WRITTEN_LATER);
                default -> throw e;
            }
        }
        before.filter(found -> node.dir() && !found.dir()).ifPresent(this::restore);
    }

    /**
     * Recreates a key that was deleted by accident. A directory delete cannot be conditional, so it also deletes a key
     * that has just replaced the directory.
     */
    private void restore(Node key) {
        lost.add(key.key());
        if (!Source.isReadable(key)) {
            throw new MigrationException("v2 cannot send the binary value of " + key.key());
        }
        SetOptions create = SetOptions.prevExist(PrevExist.NO);
        SetOptions options = key.ttl()
                .map(ttl -> create.withTtl(Duration.ofSeconds(Math.max(1, ttl.toSeconds()))))
                .orElse(create);
        try {
            retry.get(() -> keys.set(key.key(), key.value(), options));
        } catch (KeysException e) {
            if (!e.isNodeExists()) { // If it exists, an earlier attempt or the application has written it.
                throw e;
            }
        }
        lost.remove(key.key());
    }
}
