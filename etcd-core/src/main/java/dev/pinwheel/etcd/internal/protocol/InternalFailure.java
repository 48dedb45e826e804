package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.Outcome;

/**
 * An attempt or call that failed because the client's own code threw, for example an {@code OutOfMemoryError}. No
 * endpoint is at fault, so failing over would not help.
 *
 * @param outcome whether the request may have been applied, if it is a write
 */
public record InternalFailure(Throwable cause, Outcome outcome) implements AttemptResult, CallResult {}
