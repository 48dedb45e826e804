package dev.pinwheel.etcd.tests.v2.watch;

import dev.pinwheel.etcd.testing.RealEtcd;

/** A fault to inject into one member of a real etcd cluster. */
enum RealFault {
    SIGSTOP,
    SIGKILL;

    /** Injects the fault, and returns the action that repairs it. */
    Runnable inject(RealEtcd.Member member) {
        if (this == SIGSTOP) {
            member.pause();
            return member::resume;
        }
        member.kill();
        return member::restart;
    }
}
