package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.RefusedException;

/**
 * A call that failed because the server rejected the login. Each call that shared the login creates its own exception
 * from this value.
 */
public record RefusedLogin(RefusedException.Reason reason, String message) implements CallResult {}
