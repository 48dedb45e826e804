/**
 * Runs the calls and streams of every API version. Begin with {@link Call}, which takes one request through its permit,
 * its attempts and its result, or with {@link MessageStream} for a stream. The engine acts, and the package
 * {@code failover} decides: {@code FailoverCall} chooses the next endpoint and knows whether a write may have been
 * applied, and the comment of {@link dev.pinwheel.etcd.internal.failover.FailoverPolicy} has the rules for leaving a
 * connection that does not answer.
 */
@NullMarked
package dev.pinwheel.etcd.internal.engine;

import org.jspecify.annotations.NullMarked;
