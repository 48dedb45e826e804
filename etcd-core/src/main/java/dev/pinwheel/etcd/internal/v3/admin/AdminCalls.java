package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.GrpcCalls.MessageReader;

/**
 * Runs the administrative calls that are one request to any member. The parameters are those of {@link GrpcCalls#of}.
 */
final class AdminCalls {

    private AdminCalls() {}

    /** Sends a read, and returns its result. */
    static <T> T read(Calls calls, String method, String subject, byte[] message, MessageReader<T> reader) {
        return GrpcCalls.observe(calls, GrpcCalls.of(method, message, CallKind.READ, subject, reader));
    }

    /** Sends a write that must not be repeated, and whose response says nothing. */
    static void change(Calls calls, String method, String subject, byte[] message) {
        GrpcCalls.observe(calls, GrpcCalls.of(method, message, CallKind.WRITE, subject, response -> response));
    }
}
