package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Event;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.LeaseGrant;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RevisionBounds;
import dev.pinwheel.etcd.embedded.state.v3.SortOrder;
import dev.pinwheel.etcd.embedded.state.v3.SortTarget;
import dev.pinwheel.etcd.embedded.state.v3.WatchMessage;
import dev.pinwheel.etcd.embedded.state.v3.WatchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Sends v3 writes to members, and keeps a watch open on each member for the whole scenario. */
final class V3Clients {
    private static final Bytes ALL = new Bytes("\0");

    private final Replication replication;
    private final List<WatchStream> streams;
    private final Set<Bytes> acknowledged = new HashSet<>();
    private int writes;

    V3Clients(Replication replication, int members) {
        this.replication = replication;
        this.streams = IntStream.range(0, members)
                .mapToObj(id -> watch(id, WatchRequest.of(ALL, ALL)))
                .toList();
    }

    void write(int id) {
        writes++;
        write(id, 0);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The write may be lost, so the test doesn't wait for it.
    void writeWithLease(int id, Duration ttl) {
        writes++;
        replication.v3(id).execute(new LeaseGrant(writes, ttl.toSeconds()));
        write(id, writes);
    }

    /** Returns the keys of all successful writes. */
    Set<Bytes> acknowledged() {
        return acknowledged;
    }

    /** Returns the changes delivered to a member's watch, in delivery order. */
    List<KeyValue> heard(int id) {
        return takeAll(streams.get(id));
    }

    /** Returns every change in a member's history. */
    List<KeyValue> history(int id) {
        try (WatchStream stream = watch(id, new WatchRequest(ALL, ALL, 1, 0, false, false, false, false, false))) {
            return takeAll(stream);
        }
    }

    /** Returns a member's keys and leases as a string, for comparison with other members. */
    String contents(int id) {
        Range all = new Range(ALL, ALL, 0, 0, SortTarget.KEY, SortOrder.NONE, RevisionBounds.NONE, true, false, false);
        V3Replica replica = replication.v3(id);
        return replica.execute(all).join() + " " + replica.leases();
    }

    static List<WatchMessage> messages(WatchStream stream) {
        List<WatchMessage> messages = new ArrayList<>();
        for (Optional<WatchMessage> next = stream.take(); next.isPresent(); next = stream.take()) {
            messages.add(next.get());
        }
        return messages;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The write may be lost, so the test doesn't wait for it.
    private void write(int id, long lease) {
        Bytes key = Bytes.utf8("w" + writes);
        replication
                .v3(id)
                .execute(new Put(key, Bytes.EMPTY, lease, false, false, false))
                .thenAccept(_ -> acknowledged.add(key));
    }

    private WatchStream watch(int id, WatchRequest request) {
        WatchStream stream = replication.v3(id).watch();
        stream.create(request);
        return stream;
    }

    private static List<KeyValue> takeAll(WatchStream stream) {
        return messages(stream).stream()
                .flatMap(message -> message.events().stream())
                .map(Event::keyValue)
                .toList();
    }
}
