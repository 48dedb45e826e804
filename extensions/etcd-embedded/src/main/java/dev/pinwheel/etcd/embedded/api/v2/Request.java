package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.Optional;

/**
 * A request that has not been decoded.
 *
 * @param target path and query, one character per byte
 * @param certificateName the common name in the client's certificate
 * @param bodyError why the rest of the body cannot be read; empty for a valid body
 */
record Request(
        String method,
        String target,
        Optional<String> contentType,
        Optional<String> authorization,
        Optional<String> certificateName,
        Bytes body,
        Optional<String> bodyError,
        RequestRecord record) {

    /** A request that is not in the journal. */
    Request(String method, String target, Optional<String> contentType, Optional<String> authorization, Bytes body) {
        this(
                method,
                target,
                contentType,
                authorization,
                Optional.empty(),
                body,
                Optional.empty(),
                RequestRecord.unrecorded());
    }

    boolean isHead() {
        return method.equals("HEAD");
    }

    String rawPath() {
        return target.split("\\?", 2)[0];
    }

    /** Returns the query without its question mark, or an empty string. */
    String rawQuery() {
        int query = target.indexOf('?');
        return query < 0 ? "" : target.substring(query + 1);
    }
}
