package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.testing.RealEtcd;

/** The ways in which a test can make a real etcd member fail. */
public enum MemberFailure {
    KILLED,
    STOPPED,
    ISOLATED;

    public void inject(RealEtcd.Member member) {
        switch (this) {
            case KILLED -> member.kill();
            case STOPPED -> member.pause();
            case ISOLATED -> member.isolate();
        }
    }

    public void repair(RealEtcd.Member member) {
        switch (this) {
            case KILLED -> member.restart();
            case STOPPED -> member.resume();
            case ISOLATED -> member.heal();
        }
    }
}
