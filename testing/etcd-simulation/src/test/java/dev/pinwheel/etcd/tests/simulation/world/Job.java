package dev.pinwheel.etcd.tests.simulation.world;

import java.util.concurrent.CompletableFuture;

/** An application task that runs on its own simulated thread. Tests may interrupt the thread, but must not join it. */
public record Job<T>(Thread thread, CompletableFuture<T> result) {}
