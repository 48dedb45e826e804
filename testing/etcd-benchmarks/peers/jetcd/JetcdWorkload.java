package dev.pinwheel.etcd.benchmarks.driver;

import static dev.pinwheel.etcd.benchmarks.driver.JetcdDriver.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Exercises jetcd while cluster members fail. This is the jetcd counterpart of {@link FaultWorkload}. */
final class JetcdWorkload {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final Duration MAX_LOCK_WAIT = Duration.ofSeconds(20);
    private static final ByteSequence COUNTER = bytes("/counter");

    private final Client client;
    private final KV kv;
    private final boolean isExpert;
    private final ResultLog log;
    private final AtomicLong watched = new AtomicLong();
    private Optional<String> counter = Optional.empty();

    /** A task that a thread repeats. */
    private interface Step {
        void run(long number) throws Exception;
    }

    JetcdWorkload(Client client, boolean isExpert, ResultLog log) {
        this.client = client;
        this.kv = client.getKVClient();
        this.isExpert = isExpert;
        this.log = log;
    }

    void start() {
        JetcdLease[] leases = new JetcdLease[2]; // Each of the two lock workers reuses its own lease.
        repeat(number -> watch(), 10);
        repeat(this::keepLease, 10);
        repeat(number -> leases[0] = holdLock("long", Duration.ofSeconds(7), leases[0]), 10);
        repeat(number -> leases[1] = holdLock("short", Duration.ofMillis(200), leases[1]), 10);
        repeat(number -> get(), 5);
        repeat(this::put, 10);
        repeat(this::count, 20);
    }

    private static void repeat(Step step, long pauseMillis) {
        new Thread(() -> {
                    try {
                        for (long number = 0; ; number++) {
                            step.run(number);
                            Thread.sleep(pauseMillis);
                        }
                    } catch (Exception unexpected) {
                        unexpected.printStackTrace();
                    }
                })
                .start();
    }

    private static <T> T await(CompletableFuture<T> call) throws Exception {
        return JetcdDriver.await(call, DEADLINE);
    }

    private void get() {
        ResultLog.Entry entry = log.begin("get");
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            try {
                Duration left = Duration.ofNanos(end - System.nanoTime());
                JetcdDriver.await(kv.get(bytes("/reader")), left);
                entry.end("ok", "-", "-");
                return;
            } catch (Exception failure) {
                if (!isExpert || System.nanoTime() - end > 0) {
                    entry.fail(reason(failure));
                    return;
                }
            }
        }
    }

    private void put(long number) {
        String key = "/put/" + number;
        String value = "p" + number;
        ResultLog.Entry entry = log.begin("put");
        try {
            await(kv.put(bytes(key), bytes(value)));
            entry.end("ok", key, value);
        } catch (Exception failure) {
            entry.fail(outcome(failure), key, value, reason(failure));
        }
    }

    private void count(long number) {
        counter = counter.isEmpty() ? readCounter() : changeCounter(counter.get(), "c" + number);
    }

    private Optional<String> readCounter() {
        try {
            var found = await(kv.get(COUNTER)).getKvs();
            if (found.isEmpty()) {
                await(kv.put(COUNTER, bytes("c0")));
            }
            return found.stream().findFirst().map(entry -> entry.getValue().toString(UTF_8));
        } catch (Exception unavailable) {
            return Optional.empty();
        }
    }

    private Optional<String> changeCounter(String from, String to) {
        ResultLog.Entry entry = log.begin("cas");
        try {
            TxnResponse result = await(kv.txn()
                    .If(new Cmp(COUNTER, Cmp.Op.EQUAL, CmpTarget.value(bytes(from))))
                    .Then(Op.put(COUNTER, bytes(to), PutOption.DEFAULT))
                    .Else(Op.get(COUNTER, GetOption.DEFAULT))
                    .commit());
            entry.end(result.isSucceeded() ? "ok" : "refused", "/counter", to);
            return Optional.of(
                    result.isSucceeded()
                            ? to
                            : result.getGetResponses()
                                    .get(0)
                                    .getKvs()
                                    .get(0)
                                    .getValue()
                                    .toString(UTF_8));
        } catch (Exception failure) {
            entry.fail(outcome(failure), "/counter", to, reason(failure));
            return Optional.empty();
        }
    }

    /** Opens a watch and logs its events. Blocks until jetcd closes the watch. */
    private void watch() throws InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        WatchOption.Builder options =
                WatchOption.builder().isPrefix(true).withCreateNotify(true).withRequireLeader(isExpert);
        if (watched.get() > 0) {
            options.withRevision(watched.get() + 1);
        }
        client.getWatchClient().watch(bytes("/w/feed/"), options.build(), new Watch.Listener() {
            @Override
            public void onNext(WatchResponse response) {
                if (response.getEvents().isEmpty()) {
                    print("created", response.getHeader().getRevision());
                }
                for (WatchEvent event : response.getEvents()) {
                    long revision = event.getKeyValue().getModRevision();
                    watched.accumulateAndGet(revision, Math::max);
                    print("event", revision);
                }
            }

            @Override
            public void onError(Throwable failure) {
                if (failure instanceof CompactedException gap) {
                    watched.accumulateAndGet(gap.getCompactedRevision() - 1, Math::max);
                }
                log.begin("watch").fail(reason(failure));
            }

            @Override
            public void onCompleted() {
                closed.countDown();
            }
        });
        closed.await();
        log.event("watch", "closed", "-", "-");
    }

    private void print(String outcome, long revision) {
        log.event("watch", outcome, "-", Long.toString(revision));
    }

    /** Grants a lease, attaches a key to it, and blocks until the lease is lost. */
    private void keepLease(long number) {
        String value = "l" + number;
        ResultLog.Entry entry = log.begin("lease");
        try {
            JetcdLease lease = JetcdLease.grant(client.getLeaseClient(), new JetcdLease.Listener() {
                @Override
                public void renewed() {
                    log.event("lease", "renewed", "/w/lease", value);
                }

                @Override
                public void failed(Throwable failure) {
                    log.begin("lease").fail("error", "/w/lease", value, reason(failure));
                }
            });
            PutOption option = PutOption.builder().withLeaseId(lease.id()).build();
            await(kv.put(bytes("/w/lease"), bytes(value), option));
            entry.end("granted", "/w/lease", value);
            lease.lost().get();
            log.event("lease", "lost", "/w/lease", value);
        } catch (Exception failure) {
            entry.fail(reason(failure));
        }
    }

    /**
     * Acquires the lock, holds it for {@code time}, and releases it. Returns the lease for reuse, or null if the lease
     * was lost or a call failed.
     */
    private JetcdLease holdLock(String holder, Duration time, JetcdLease known) {
        ResultLog.Entry entry = log.begin("lock");
        JetcdLease lease = known;
        try {
            if (lease == null) {
                lease = JetcdLease.grant(client.getLeaseClient(), JetcdLease.Listener.NONE);
            }
            ByteSequence key = JetcdDriver.await(
                            client.getLockClient().lock(bytes("/w/lock"), lease.id()), MAX_LOCK_WAIT)
                    .getKey();
            entry.end("held", key.toString(UTF_8), holder);
            if (lease.isLostWithin(time)) {
                log.event("lock", "lost", key.toString(UTF_8), holder);
                lease.close();
                return null;
            }
            log.event("lock", "releasing", key.toString(UTF_8), holder);
            await(client.getLockClient().unlock(key));
            log.event("lock", "released", key.toString(UTF_8), holder);
            return lease;
        } catch (Exception failure) {
            entry.fail("error", "-", holder, reason(failure));
            if (lease != null) {
                lease.close();
            }
            return null;
        }
    }

    /**
     * Infers a failed write's outcome from the error, because jetcd doesn't report it. Returns "failed" if the server
     * rejected the write, and "unknown" if it may have been applied.
     */
    private static String outcome(Throwable failure) {
        Throwable reason = reason(failure);
        if (reason instanceof TimeoutException) {
            return "unknown";
        }
        if (reason.toString().contains("no leader")) {
            return "failed";
        }
        return switch (Status.fromThrowable(reason).getCode()) {
            case DEADLINE_EXCEEDED, CANCELLED, UNAVAILABLE, INTERNAL, UNKNOWN -> "unknown";
            default -> "failed";
        };
    }

    private static Throwable reason(Throwable failure) {
        Throwable reason = failure;
        while ((reason instanceof ExecutionException || reason instanceof CompletionException)
                && reason.getCause() != null) {
            reason = reason.getCause();
        }
        return reason;
    }
}
