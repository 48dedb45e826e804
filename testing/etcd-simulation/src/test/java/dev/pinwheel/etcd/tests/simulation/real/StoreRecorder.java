package dev.pinwheel.etcd.tests.simulation.real;

import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Records a real cluster's history by watching all keys on each member and polling the lease list. Thread-safe.
 *
 * <p>Commit times are not observable, so a revision is timestamped when any response first shows it or a later
 * revision. That time falls between the write's request and its response, which is all that the checker needs.
 */
final class StoreRecorder implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final long start = System.nanoTime();
    private final DirectClient directClient;
    private final List<Thread> threads = new ArrayList<>();
    private final NavigableMap<Long, Duration> firstSeen = new TreeMap<>(Map.of(1L, Duration.ZERO));
    private final NavigableMap<Long, List<KeyValue>> revisions = new TreeMap<>();
    private final Set<Long> leases = new HashSet<>();
    private final Map<Long, Duration> leaseEnds = new HashMap<>();
    private final List<String> contradictions = new ArrayList<>();
    private volatile boolean isClosed;
    private long term;

    StoreRecorder(DirectClient directClient, List<URI> members) {
        this.directClient = directClient;
        ThreadFactory factory = new SystemRuntime().threads("store-recorder");
        members.forEach(member -> threads.add(factory.newThread(() -> follow(member))));
        threads.forEach(Thread::start);
    }

    Duration now() {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** Records a response's revision and term. Must be called before the client receives the response. */
    synchronized void see(ProtoMessage response) {
        ProtoMessage header = response.message(1);
        term = Math.max(term, header.number(4));
        if (header.number(3) > revision()) {
            firstSeen.put(header.number(3), now());
        }
    }

    synchronized void granted(long lease) {
        leases.add(lease);
    }

    /** Returns the highest revision that any response has shown. */
    synchronized long revision() {
        return firstSeen.lastKey();
    }

    synchronized long term() {
        return term;
    }

    /** Returns the revision up to which all changes are recorded. Tests must not compact beyond it. */
    synchronized long complete() {
        return revisions.isEmpty() ? 1 : revisions.lastKey();
    }

    synchronized Duration timeOf(long revision) {
        return firstSeen.ceilingEntry(revision).getValue();
    }

    /** Returns when the lease was first found missing from a member's lease list. */
    synchronized Optional<Duration> endOf(long lease) {
        return Optional.ofNullable(leaseEnds.get(lease));
    }

    /** Returns the changes under a prefix, by revision. Deletions have version 0. */
    synchronized SortedMap<Long, List<KeyValue>> changes(String prefix) {
        if (!contradictions.isEmpty()) {
            throw new AssertionError("etcd reported conflicting histories: " + contradictions);
        }
        SortedMap<Long, List<KeyValue>> own = new TreeMap<>(revisions);
        own.values().removeIf(changes -> !changes.get(0).key().octets().startsWith(prefix));
        return own;
    }

    @Override
    public void close() {
        isClosed = true;
        threads.forEach(LockSupport::unpark);
    }

    private void follow(URI member) {
        while (!isClosed) {
            long from = complete() + 1;
            Rpc watch = directClient.stream(
                    member,
                    "Watch/Watch",
                    request -> request.message(
                            1, create -> create.text(1, "\0").text(2, "\0").number(3, from)),
                    bytes -> record(new ProtoMessage(bytes)));
            do {
                listLeases(member);
                LockSupport.parkNanos(INTERVAL.toNanos());
            } while (!isClosed && !watch.end.isDone());
            watch.cancel();
        }
    }

    private void record(ProtoMessage response) {
        if (response.flag(4)) {
            // Throwing ends the stream, and follow() then opens a new one at a later revision.
            throw new IllegalStateException("the watch is compacted");
        }
        see(response);
        response.messages(11).stream()
                .map(event -> event.message(2))
                .map(kv ->
                        new KeyValue(kv.bytes(1), kv.bytes(5), kv.number(2), kv.number(3), kv.number(4), kv.number(6)))
                .collect(Collectors.groupingBy(KeyValue::modRevision, TreeMap::new, Collectors.toList()))
                .forEach(this::record);
    }

    /**
     * Records a revision's changes and checks for gaps and conflicts. Every revision changes a key, so revisions must
     * be consecutive.
     */
    private synchronized void record(long revision, List<KeyValue> changes) {
        if (revision > complete() + 1) {
            contradictions.add("revision " + revision + " follows " + complete());
        }
        List<KeyValue> known = revisions.putIfAbsent(revision, changes);
        if (known != null && !Set.copyOf(known).equals(Set.copyOf(changes))) {
            contradictions.add("revision " + revision + " is both " + known + " and " + changes);
        }
    }

    private void listLeases(URI member) {
        Set<Long> missing;
        synchronized (this) {
            missing = new HashSet<>(leases);
        }
        directClient
                .read(member)
                .flatMap(_ ->
                        directClient.call(member, "Lease/LeaseLeases", _ -> {}).join())
                .ifPresent(list -> {
                    see(list);
                    list.messages(2).forEach(lease -> missing.remove(lease.number(1)));
                    end(missing);
                });
    }

    private synchronized void end(Set<Long> missing) {
        leases.removeAll(missing);
        missing.forEach(lease -> leaseEnds.putIfAbsent(lease, now()));
    }
}
