package dev.pinwheel.etcd.internal.protocol;

/**
 * The server did not process the request, because it rejected the auth token or, in v2, the credentials (K4).
 *
 * @param isOutdated whether users or roles changed while the server was handling the request, in which case a retry may
 *     succeed without a login
 */
public record RefusedToken(Response response, boolean isOutdated) implements AttemptResult {}
