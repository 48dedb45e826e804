package dev.pinwheel.etcd;

import static java.util.Objects.requireNonNull;

/**
 * A user name and a password. With the v3 API the client logs in with them; with the v2 API it sends them with every
 * request.
 *
 * <p>It sends them only to its own endpoints, not to a server that a redirect leads to. Use https: over http anyone on
 * the network path can read them.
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
