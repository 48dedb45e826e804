package dev.pinwheel.etcd.internal.protocol;

/**
 * The server wants another Authorization header: a valid token, or for v2 other credentials (K4). It has not processed
 * the request.
 *
 * @param isOutdated whether users or roles have changed while the server worked on the request, so that the same
 *     request may succeed without a login
 */
public record RefusedToken(Response response, boolean isOutdated) implements AttemptResult {}
