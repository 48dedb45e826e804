package dev.pinwheel.etcd.tests.v3;

import dev.pinwheel.etcd.testing.RealEtcd;

/** A failure of one member of a real cluster. */
enum MemberFailure {
    KILLED,
    STOPPED,
    ISOLATED;

    void inject(RealEtcd.Member member) {
        switch (this) {
            case KILLED -> member.kill();
            case STOPPED -> member.pause();
            case ISOLATED -> member.isolate();
        }
    }

    void repair(RealEtcd.Member member) {
        switch (this) {
            case KILLED -> member.restart();
            case STOPPED -> member.resume();
            case ISOLATED -> member.heal();
        }
    }
}
