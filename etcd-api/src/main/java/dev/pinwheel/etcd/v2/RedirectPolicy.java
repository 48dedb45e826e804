package dev.pinwheel.etcd.v2;

import java.net.URI;

/**
 * Decides whether the client follows a redirect. Regardless of the policy, the client follows at most 10 redirects in a
 * row, and never one from https to http.
 *
 * <p>The client may call the policy on its own threads, so the policy must not block.
 */
@FunctionalInterface
public interface RedirectPolicy {

    /**
     * Returns whether to follow a redirect. If not, the call fails.
     *
     * @param count this redirect's number within the attempt, starting at 1
     */
    boolean follow(URI from, URI to, int count);

    /** Returns the default policy, which follows all redirects that the client can follow. */
    static RedirectPolicy always() {
        return (_, _, _) -> true;
    }

    /** Returns a policy that never follows a redirect. etcd 2.0 and later do not redirect this client's requests. */
    static RedirectPolicy never() {
        return (_, _, _) -> false;
    }
}
