package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.EtcdException;

/** Describes for the log why discovery has to try again. */
final class Failures {
    private Failures() {}

    /** The client's messages explain themselves. Others need their type, and may be missing. */
    static String reason(Throwable failure) {
        return failure instanceof EtcdException ? String.valueOf(failure.getMessage()) : failure.toString();
    }
}
