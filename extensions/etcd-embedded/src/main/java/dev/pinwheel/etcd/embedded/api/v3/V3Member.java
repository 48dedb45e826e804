package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.cluster.Position;
import dev.pinwheel.etcd.embedded.cluster.Replica;
import dev.pinwheel.etcd.embedded.cluster.V3Replica;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;

/** One member, as its services see it. */
record V3Member(V3Cluster cluster, long id, Replica replica, V3Replica store) {

    static V3Member of(V3Cluster cluster, long id) {
        return new V3Member(
                cluster,
                id,
                cluster.replication().replica(id),
                cluster.replication().v3(id));
    }

    boolean isAtLeast(EtcdVersion version) {
        return cluster.version().isAtLeast(version);
    }

    /** Returns a header with the current revision of this member. */
    Content header() {
        return header(store.position());
    }

    Content header(Position position) {
        return header(position.revision(), position.raftTerm());
    }

    /** Returns a header with the given revision. Pass 0 to omit the revision. */
    Content header(long revision) {
        return header(revision, store.position().raftTerm());
    }

    Content header(long revision, long term) {
        return message -> message.number(1, cluster.id())
                .number(2, id)
                .number(3, revision)
                .number(4, term);
    }
}
