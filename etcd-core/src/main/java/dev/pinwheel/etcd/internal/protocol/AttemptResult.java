package dev.pinwheel.etcd.internal.protocol;

/** How an attempt at one endpoint ended (F4). */
public sealed interface AttemptResult extends Verdict
        permits Response, InvalidResponse, FailedAttempt, RefusedToken, InternalFailure {}
