package dev.pinwheel.etcd.embedded.journal;

import dev.pinwheel.etcd.embedded.request.Requests;
import java.util.List;

/**
 * The requests that the members of a cluster received, in order, and their effects. So a test can check that a write
 * was applied exactly once.
 *
 * <pre>{@code
 * assertThat(etcd.journal().applied(Requests.method("PUT").withPath("/v2/keys/foo"))).hasSize(1);
 * }</pre>
 *
 * <p>A complete request has an entry before the member handles it. The entry has the effect before the client gets the
 * response. Malformed v2 requests and requests waiting at a paused member have no entry. In v3, each message of a
 * client has an entry, except the probes with which Pinwheel's client checks a member. The journal keeps the last
 * 100,000 requests, or fewer if they need more than about 64 MiB.
 *
 * <p>Thread-safe. You can still read it after the cluster is closed. Not for implementation by users.
 */
public interface Journal {

    /** Returns all entries in order of arrival. The list does not change. */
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

    /** Removes all entries. Requests in progress get no new entry. */
    void clear();
}
