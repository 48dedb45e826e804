package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.RefusedException;

/** A call without a response, because the server has refused the client's login. Each caller makes its exception. */
public record RefusedLogin(RefusedException.Reason reason, String message) implements CallResult {}
