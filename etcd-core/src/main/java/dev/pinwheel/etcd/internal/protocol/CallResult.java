package dev.pinwheel.etcd.internal.protocol;

/** How a call ended. A value, so that the caller's thread makes the exception, with its stack trace. */
public sealed interface CallResult
        permits Response, InvalidResponse, CallFailure, RefusedLogin, NoCredentials, InternalFailure {}
