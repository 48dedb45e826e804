package dev.pinwheel.etcd;

import static java.util.Objects.requireNonNull;

/**
 * A user name and a password. With the v3 API the client logs in with them; with the v2 API it sends them with every
 * request.
 *
 * <p>The client sends them only to its own endpoints, not to other servers that it is redirected to. Use https, because
 * over http anyone on the network path can read them.
 *
 * <p>When its token expires, a v3 client logs in again automatically, at most twice per call. If etcd rejects both new
 * tokens, the call fails, and you can retry it. A v2 client with {@link ClientBuilder#credentialsFrom} retries a
 * request after status 401 if the supplier then returns different credentials.
 *
 * <p>Logins are expensive because etcd has to hash the password. If etcd rejects the same credentials twice, a v3
 * client therefore backs off, for up to 5 s, before trying them again. In the meantime, calls and lease renewals fail
 * with the last rejection, even if etcd would now accept the password. These calls still invoke a credentials supplier,
 * and try new credentials immediately, so an expensive supplier should cache its result briefly.
 *
 * <p>Credentials override the user of a client certificate. etcd would run a request without a token as the
 * certificate's user, so a v3 client that has both sends its first request with the token {@code not-logged-in}. etcd
 * then logs the harmless warning "invalid auth token".
 *
 * @param userName the user's name; for the v2 API, it must not contain a colon
 * @param password the password; may be empty
 */
public record Credentials(String userName, String password) {

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the user name is empty
     */
    public Credentials {
        requireNonNull(password, "password");
        if (userName.isEmpty()) {
            throw new IllegalArgumentException(
                    "userName must not be empty. To connect anonymously, omit the credentials");
        }
    }

    /** Returns the user name, without the password. Also hides what follows a colon, as in {@code user:password}. */
    @Override
    public String toString() {
        return "Credentials[" + userName.replaceFirst("(?s):.*", ":***") + ", password not shown]";
    }
}
