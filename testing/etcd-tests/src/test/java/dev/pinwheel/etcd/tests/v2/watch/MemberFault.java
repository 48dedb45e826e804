package dev.pinwheel.etcd.tests.v2.watch;

import dev.pinwheel.etcd.embedded.EmbeddedMember;

/** A fault to inject into one member of an embedded cluster. */
enum MemberFault {
    NOTHING,
    KILL,
    PAUSE,
    ISOLATION,
    /** A follower misses events and catches up from a snapshot, so its watches do not see these events. */
    SNAPSHOT;

    /** Only followers receive snapshots. */
    boolean isPossible(EmbeddedMember member) {
        return this != SNAPSHOT || !member.isLeader();
    }

    /** Injects the fault, and returns the action that repairs it. */
    Runnable inject(EmbeddedMember member) {
        return switch (this) {
            case NOTHING -> () -> {};
            case KILL -> now(member::kill, member::restart);
            case PAUSE -> now(member::pause, member::resume);
            case ISOLATION -> now(member::isolate, member::heal);
            case SNAPSHOT -> now(member::holdBack, member::catchUpFromSnapshot);
        };
    }

    private static Runnable now(Runnable fault, Runnable repair) {
        fault.run();
        return repair;
    }
}
