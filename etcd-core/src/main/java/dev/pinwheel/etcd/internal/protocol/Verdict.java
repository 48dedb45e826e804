package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.spi.HttpRequest;

/** What a response means for its attempt: a result, or one more request. */
public sealed interface Verdict permits AttemptResult, Verdict.FollowUp {

    /** The attempt continues with this request, which may go to another server. */
    record FollowUp(HttpRequest request) implements Verdict {}
}
