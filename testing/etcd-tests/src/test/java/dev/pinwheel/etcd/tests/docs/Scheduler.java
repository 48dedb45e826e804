package dev.pinwheel.etcd.tests.docs;

import static java.lang.System.Logger.Level.WARNING;
import static java.util.Comparator.comparingLong;
import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.NoLeaderException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.json.JsonMapper;

class Scheduler {
    private static final System.Logger LOG = System.getLogger("scheduler");
    private static final JsonMapper JSON = new JsonMapper();

    enum State {
        WAITING,
        RUNNING,
        DONE
    }

    record Job(String team, State state) {
        Job {
            requireNonNull(team, "team");
            requireNonNull(state, "state");
        }
    }

    record Cached(String key, KeyValue entry, Job job) {}

    private final Map<Bytes, Cached> byKey = new HashMap<>();
    private final Map<String, Set<Cached>> byTeam = new HashMap<>();
    private final Semaphore changed = new Semaphore(0);

    /** Schedules jobs whenever this instance is the leader, until the thread is interrupted. */
    void run(EtcdClient etcd, String instance) {
        try (Mirror jobs = etcd.kv().mirror(KeyRange.prefix("jobs/"))) {
            var _ = jobs.onKeyChanges(this::update);
            etcd.elections().lead("scheduler", instance, leadership -> {
                Kv guarded = etcd.kv().guardedBy(leadership).exactlyOnce();
                while (true) {
                    try {
                        jobs.awaitListeners(
                                etcd.kv().get(Get.key("jobs/").countOnly()).position());
                        startable().forEach(next -> start(guarded, next));
                    } catch (ClusterException | NoLeaderException | DeadlineExceededException outage) {
                        LOG.log(WARNING, "will try again", outage);
                    }
                    changed.tryAcquire(1, TimeUnit.SECONDS);
                    changed.drainPermits();
                }
            });
        }
    }

    private synchronized void update(Mirror.Changes changes) {
        for (KeyChange change : changes.keys()) {
            Cached old = byKey.remove(change.entry().keyBytes());
            if (old != null) {
                byTeam.computeIfPresent(old.job().team(), (_, all) -> all.remove(old) && all.isEmpty() ? null : all);
            }
            if (!(change instanceof KeyChange.Removed)) {
                add(change.entry());
            }
        }
        changed.release();
    }

    private void add(KeyValue entry) {
        try {
            Job job = requireNonNull(JSON.readValue(entry.value(), Job.class), "job");
            Cached cached = new Cached(entry.key(), entry, job);
            byKey.put(entry.keyBytes(), cached);
            byTeam.computeIfAbsent(job.team(), _ -> new HashSet<>()).add(cached);
        } catch (RuntimeException malformed) {
            LOG.log(WARNING, "ignoring " + entry.keyBytes(), malformed);
        }
    }

    /** Returns the oldest waiting job of each team that has no running job. */
    private synchronized List<Cached> startable() {
        return byTeam.values().stream()
                .filter(team -> team.stream().noneMatch(cached -> cached.job().state() == State.RUNNING))
                .flatMap(team -> team.stream()
                        .filter(cached -> cached.job().state() == State.WAITING)
                        .min(comparingLong(cached -> cached.entry().createRevision()))
                        .stream())
                .toList();
    }

    private static void start(Kv guarded, Cached next) {
        String running = JSON.writeValueAsString(new Job(next.job().team(), State.RUNNING));
        var _ = guarded.commit(Txn.when(Condition.unchanged(next.entry()))
                .then(Put.of(next.key(), running), Put.of("runs/" + UUID.randomUUID(), next.key())));
    }
}
