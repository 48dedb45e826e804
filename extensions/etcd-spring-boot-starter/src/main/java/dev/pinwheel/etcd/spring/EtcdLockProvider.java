package dev.pinwheel.etcd.spring;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spring.internal.locks.JobRun;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * Keeps ShedLock's locks in etcd. It needs only ShedLock and a client, not Spring. Thread-safe.
 *
 * <p>A lock is one key, which names its owner and its end. As with ShedLock's other providers, the clocks of the
 * processes decide when it ends. A lease only removes the key a minute later, because it is too coarse for more: it
 * lasts 2 s or longer, and begins again when etcd elects a leader.
 *
 * <p>The writes are {@linkplain Kv#exactlyOnce exactly-once}, so a late request cannot take a lock again. If etcd is
 * not available, the methods throw a {@link LockException}. If a lock then stays behind, this provider takes it again
 * after {@code lockAtLeastFor}, and others after {@code lockAtMostFor}.
 */
public final class EtcdLockProvider implements ExtensibleLockProvider {
    /** A call that has begun before the end of a lock must still find its key, or it would repeat the job. */
    private static final Duration KEPT_FOR_SLOW_CALLS = Duration.ofMinutes(1);

    private final Kv kv;
    private final String prefix;
    private final String process = Utils.getHostname() + "/" + UUID.randomUUID() + "/";
    private final AtomicLong attempts = new AtomicLong();
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    /**
     * Creates a provider. Sends no request.
     *
     * @param prefix comes before the name of each lock, such as {@code "shedlock/shop/"}
     */
    public EtcdLockProvider(EtcdClient etcd, String prefix) {
        this.kv = requireNonNull(etcd, "etcd").kv().exactlyOnce();
        this.prefix = requireNonNull(prefix, "prefix");
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration times) {
        // If this call is slow, another process may do the job and release the lock meanwhile. That lock still counts.
        Instant asked = ClockProvider.now();
        Held held = new Held(times, process + attempts.incrementAndGet());
        running.add(held.owner);
        boolean isTaken = false;
        try {
            isTaken = held.keep("take", stored -> stored.isEmpty() || !asked.isBefore(end(stored.get())));
        } finally {
            if (!isTaken) {
                running.remove(held.owner);
            }
        }
        return isTaken ? Optional.of(held) : Optional.empty();
    }

    private Instant end(JobRun run) {
        boolean isLeftBehind = run.owner().startsWith(process) && !running.contains(run.owner());
        return isLeftBehind ? run.atLeastUntil() : run.atMostUntil();
    }

    private final class Held extends AbstractSimpleLock {
        private final String key;
        private final String owner;

        Held(LockConfiguration times, String owner) {
            super(times);
            this.key = prefix + times.getName();
            this.owner = owner;
        }

        @Override
        protected void doUnlock() {
            // A shutdown interrupts the job, and must not leave its lock behind.
            boolean wasInterrupted = Thread.interrupted();
            try {
                Instant end = lockConfiguration.getUnlockTime();
                write("release", lasting(end, end).keepLease(), this::isOwn);
            } finally {
                running.remove(owner);
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration times) {
            if (!ClockProvider.now().isBefore(lockConfiguration.getLockAtMostUntil())) {
                doUnlock();
                return Optional.empty();
            }
            Held extended = new Held(times, owner);
            if (extended.keep("extend", this::isOwn)) {
                return Optional.of(extended);
            }
            running.remove(owner);
            return Optional.empty();
        }

        private boolean isOwn(Optional<JobRun> stored) {
            return stored.filter(run -> run.owner().equals(owner)).isPresent();
        }

        private boolean keep(String verb, Predicate<Optional<JobRun>> condition) {
            Put put = lasting(lockConfiguration.getLockAtLeastUntil(), lockConfiguration.getLockAtMostUntil());
            return write(verb, put.withTtl(lockConfiguration.getLockAtMostFor().plus(KEPT_FOR_SLOW_CALLS)), condition);
        }

        private Put lasting(Instant atLeastUntil, Instant atMostUntil) {
            return Put.of(key, new JobRun(atLeastUntil, atMostUntil, owner).toText());
        }

        /** Writes the lock and returns true if the condition holds for the stored one. */
        private boolean write(String verb, Put put, Predicate<Optional<JobRun>> condition) {
            try {
                return kv.transact(tx -> {
                    boolean holds = condition.test(tx.get(key).map(JobRun::parse));
                    if (holds) {
                        tx.put(put);
                    }
                    return holds;
                });
            } catch (EtcdException failure) {
                throw new LockException(
                        "cannot " + verb + " the lock " + ServerText.printable(key) + ": " + failure.getMessage(),
                        failure);
            }
        }
    }
}
