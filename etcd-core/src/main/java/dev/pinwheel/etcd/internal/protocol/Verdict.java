package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.spi.HttpRequest;

/** What a response means for its attempt: a result, or one more request. */
public sealed interface Verdict permits AttemptResult, Verdict.FollowUp {

    /** The attempt goes on with this request, perhaps to another server. */
    record FollowUp(HttpRequest request) implements Verdict {}
}
