package dev.pinwheel.etcd.internal.protocol;

/** The request that logs a user in. Its result is the value of the Authorization header. */
public record Login(Request request, ResponseReader<String> reader) implements Proof {}
