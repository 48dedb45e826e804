package dev.pinwheel.etcd.internal.protocol;

/**
 * A call without a response, because the server has refused the client's login.
 *
 * @param login reads the refusal, so that the caller's thread makes the exception
 */
public record RefusedLogin(Login login, Response response) implements CallResult {}
