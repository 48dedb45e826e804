package dev.pinwheel.etcd.embedded;

import dev.pinwheel.etcd.embedded.api.v2.V2Api;
import dev.pinwheel.etcd.embedded.api.v2.V2Cluster;
import dev.pinwheel.etcd.embedded.api.v3.V3Api;
import dev.pinwheel.etcd.embedded.api.v3.V3Cluster;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.control.ActiveFaults;
import dev.pinwheel.etcd.embedded.control.RequestJournal;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The members that have been given a server, in the order m1, m2 and so on. Thread-safe. */
final class EmbeddedMembers {
    private static final long FIRST_ID = 0x1d_0f_ae_3b_e0_00_01L;

    private final V2Cluster v2;
    private final V3Cluster v3;
    private final Optional<ServerTls> tls;
    private final RequestJournal journal;
    private final ActiveFaults faults;
    private final BackgroundTasks tasks;
    private final List<EmbeddedMember> all = new CopyOnWriteArrayList<>();

    EmbeddedMembers(
            V2Cluster v2,
            V3Cluster v3,
            Optional<ServerTls> tls,
            RequestJournal journal,
            ActiveFaults faults,
            BackgroundTasks tasks) {
        this.v2 = v2;
        this.v3 = v3;
        this.tls = tls;
        this.journal = journal;
        this.faults = faults;
        this.tasks = tasks;
    }

    /** Returns the membership entry for a founder: one of the cluster's initial members. */
    static Member founder(int index, PortReservation port, Optional<ServerTls> tls) {
        List<String> urls = urls(port, tls);
        return new Member(FIRST_ID + index, name(index), urls, urls);
    }

    /** Returns a live, unmodifiable view of the members. */
    List<EmbeddedMember> all() {
        return Collections.unmodifiableList(all);
    }

    Optional<EmbeddedMember> find(long id) {
        return all.stream().filter(member -> member.id() == id).findFirst();
    }

    /** Adds a member that has not started. */
    EmbeddedMember add(Member member, PortReservation port) {
        V2Api v2Api = new V2Api(v2, member, this::closeRemoved);
        V3Api v3Api = new V3Api(v3, member.id(), this::closeRemoved);
        MemberConfig config = new MemberConfig(member.name(), tls, journal, faults, v2Api, v3Api);
        EmbeddedMember added = new EmbeddedMember(config, port, v3.replication().control(member.id()));
        all.add(added);
        return added;
    }

    /** Starts a member that a client has added, and replicates the cluster's data to it. */
    EmbeddedMember startAdded() {
        Member waiting = v3.members().all().stream()
                .filter(member -> !member.hasStarted())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "no member is waiting to start. Add one through a client first, for example as a learner"));
        PortReservation port = PortReservation.several(1, 0).get(0);
        Member started = v3.members().start(waiting.id(), name(all.size()), urls(port, tls));
        v3.replication().join(started.id());
        EmbeddedMember member = add(started, port);
        member.start();
        return member;
    }

    private void closeRemoved(long id) {
        find(id).ifPresent(removed -> tasks.soon(removed::close));
    }

    // Members exchange no messages, so the peer URL can be the client URL.
    private static List<String> urls(PortReservation port, Optional<ServerTls> tls) {
        return List.of(MemberConfig.uri(port.address(), tls).toString());
    }

    private static String name(int index) {
        return "m" + (index + 1);
    }
}
