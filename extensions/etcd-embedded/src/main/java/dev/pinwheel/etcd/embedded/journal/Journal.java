package dev.pinwheel.etcd.embedded.journal;

import dev.pinwheel.etcd.embedded.request.Requests;
import java.util.List;

/**
 * Records the requests that a cluster's members received, in order, along with their effects. A test can use it to
 * check that a write was applied exactly once.
 *
 * <pre>{@code
 * assertThat(etcd.journal().applied(Requests.method("PUT").withPath("/v2/keys/foo"))).hasSize(1);
 * }</pre>
 *
 * <p>A request is recorded once it has been fully received, before the member handles it. Its effect is recorded before
 * the client receives the response. In v3, each client message has its own entry. The journal omits malformed v2
 * requests, requests waiting at a paused member, and the Pinwheel client's background probes and version checks. It
 * keeps the last 100,000 requests, or fewer if they take more than about 64 MiB.
 *
 * <p>Thread-safe. You can still read it after the cluster is closed. Not for implementation by users.
 */
public interface Journal {

    /** Returns a snapshot of all entries, in order of arrival. */
    List<Entry> entries();

    /** Returns the entries of matching requests, in order of arrival. */
    default List<Entry> entries(Requests requests) {
        return entries().stream()
                .filter(entry -> requests.match(entry.request()))
                .toList();
    }

    /** Returns the matching requests with the effect {@link Effect#APPLIED}, in order of arrival. */
    default List<Entry> applied(Requests requests) {
        return entries(requests).stream()
                .filter(entry -> entry.effect() == Effect.APPLIED)
                .toList();
    }

    /** Returns how many old entries were dropped since the start or the last {@link #clear()}. */
    long dropped();

    /** Removes all entries. Requests in progress are not recorded again when they finish. */
    void clear();
}
