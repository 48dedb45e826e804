package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.Outcome;

/**
 * The end of an attempt or a call whose own code has thrown, for example because the heap is full. No endpoint is to
 * blame, and another one would not help.
 *
 * @param outcome what is known if the request is a write
 */
public record InternalFailure(Throwable cause, Outcome outcome) implements AttemptResult, CallResult {}
