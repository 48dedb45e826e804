package dev.pinwheel.etcd;

import static java.util.Objects.requireNonNull;

/**
 * A user name and a password. With the v3 API the client logs in with them; with the v2 API it sends them with every
 * request.
 *
 * <p>It sends them only to its own endpoints, not to a server that a redirect leads to. Use https: over http anyone on
 * the network path can read them.
 *
 * <p>When its token has expired, a v3 client logs in again by itself, at most twice for one call. If etcd refuses both
 * new tokens, that call fails, and you can try it again. A v2 client with {@link ClientBuilder#credentialsFrom} retries
 * a request that etcd has refused with status 401, if the supplier then returns other credentials.
 *
 * <p>A login is expensive for etcd, which has to hash the password. So if etcd refuses the same credentials twice, a v3
 * client waits before it tries them again: briefly at first, and then longer, up to 5 s. Meanwhile, calls and lease
 * renewals fail with the last refusal, even if etcd would accept the password again. The client still asks a supplier
 * for these calls, and tries new credentials at once. Let an expensive supplier cache its result for a moment.
 *
 * <p>Credentials override the user of a client certificate. etcd would run a request without a token as the
 * certificate's user, so a v3 client that has both sends its first request with the token {@code not-logged-in}. etcd
 * then logs the harmless warning "invalid auth token".
 *
 * @param userName the user's name; the v2 API cannot carry a colon in it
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
                    "userName is empty; give the user's name, or no credentials for a guest (etcd drops the connection)");
        }
    }

    /** Returns the user name, without the password. Also hides what follows a colon, as in {@code user:password}. */
    @Override
    public String toString() {
        return "Credentials[" + userName.replaceFirst("(?s):.*", ":***") + ", password not shown]";
    }
}
