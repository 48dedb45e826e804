package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.internal.observe.UnclosedResources;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.kv.GuardKeys;
import dev.pinwheel.etcd.internal.v3.watch.Watches;
import java.util.random.RandomGenerator;

/** What the leases of all views of a client share. */
public record LeaseServices(
        KeptLeases leases,
        Watches watches,
        Timer timer,
        LossNotices notices,
        UnclosedResources unclosed,
        RandomGenerator random,
        GuardKeys guards) {}
