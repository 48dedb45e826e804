package dev.pinwheel.etcd.internal.protocol;

/**
 * How a call ended. Failures are plain values, so that the exception can be created on the caller's thread and have the
 * caller's stack trace.
 */
public sealed interface CallResult
        permits Response, InvalidResponse, CallFailure, RefusedLogin, NoCredentials, InternalFailure {}
