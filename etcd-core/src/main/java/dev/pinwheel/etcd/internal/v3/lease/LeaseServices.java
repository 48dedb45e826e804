package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.internal.engine.Environment;
import dev.pinwheel.etcd.internal.observe.UnclosedResources;
import dev.pinwheel.etcd.internal.v3.kv.GuardKeys;
import dev.pinwheel.etcd.internal.v3.watch.Watches;

/** The services that all leases of a client share. */
public record LeaseServices(
        LeaseManager leases,
        Watches watches,
        Environment environment,
        LossNotices notices,
        UnclosedResources unclosed,
        GuardKeys guards) {}
