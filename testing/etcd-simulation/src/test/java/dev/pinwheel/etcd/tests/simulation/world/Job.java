package dev.pinwheel.etcd.tests.simulation.world;

import java.util.concurrent.CompletableFuture;

/** Work of an application on a thread of its own. The thread may be interrupted, but not joined. */
public record Job<T>(Thread thread, CompletableFuture<T> result) {}
