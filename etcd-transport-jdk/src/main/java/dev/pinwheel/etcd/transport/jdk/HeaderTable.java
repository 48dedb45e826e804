package dev.pinwheel.etcd.transport.jdk;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HPACK table for decoding responses: the static table (RFC 7541, appendix A), followed by the dynamic table. Not
 * thread-safe.
 */
final class HeaderTable {
    /** A field. Pseudo-headers, such as ":status", are fields, too. */
    record Entry(String name, String value) {
        private static final int OVERHEAD = 32;

        /** Returns the entry's size as defined in RFC 7541, section 4.1. */
        int size() {
            return name.length() + value.length() + OVERHEAD;
        }
    }

    private static final List<Entry> FIXED = fixed(
            ":authority",
            ":method=GET",
            ":method=POST",
            ":path=/",
            ":path=/index.html",
            ":scheme=http",
            ":scheme=https",
            ":status=200",
            ":status=204",
            ":status=206",
            ":status=304",
            ":status=400",
            ":status=404",
            ":status=500",
            "accept-charset",
            "accept-encoding=gzip, deflate",
            "accept-language",
            "accept-ranges",
            "accept",
            "access-control-allow-origin",
            "age",
            "allow",
            "authorization",
            "cache-control",
            "content-disposition",
            "content-encoding",
            "content-language",
            "content-length",
            "content-location",
            "content-range",
            "content-type",
            "cookie",
            "date",
            "etag",
            "expect",
            "expires",
            "from",
            "host",
            "if-match",
            "if-modified-since",
            "if-none-match",
            "if-range",
            "if-unmodified-since",
            "last-modified",
            "link",
            "location",
            "max-forwards",
            "proxy-authenticate",
            "proxy-authorization",
            "range",
            "referer",
            "refresh",
            "retry-after",
            "server",
            "set-cookie",
            "strict-transport-security",
            "transfer-encoding",
            "user-agent",
            "vary",
            "via",
            "www-authenticate");

    /** The number of entries in the static table. */
    static final int FIXED_FIELDS = FIXED.size();

    private final Deque<Entry> recent = new ArrayDeque<>(); // The dynamic table, newest first.
    private int size;
    private int limit = Frames.HEADER_TABLE;

    /** Returns the entry at a 1-based index. */
    Entry get(int index) throws Http2Exception {
        Entry entry = index > FIXED_FIELDS ? recent(index - FIXED_FIELDS) : index > 0 ? FIXED.get(index - 1) : null;
        if (entry == null) {
            throw new Http2Exception("invalid HPACK table index: " + index);
        }
        return entry;
    }

    private @Nullable Entry recent(int index) {
        Iterator<Entry> entries = recent.iterator();
        Entry entry = null;
        for (int i = 0; i < index; i++) {
            if (!entries.hasNext()) {
                return null;
            }
            entry = entries.next();
        }
        return entry;
    }

    void add(Entry entry) {
        recent.addFirst(entry);
        size += entry.size();
        evict();
    }

    void resize(int newLimit) throws Http2Exception {
        if (newLimit > Frames.HEADER_TABLE) {
            throw new Http2Exception(
                    "HPACK table size of " + newLimit + " bytes exceeds the maximum of " + Frames.HEADER_TABLE);
        }
        limit = newLimit;
        evict();
    }

    private void evict() {
        while (size > limit) {
            size -= recent.removeLast().size();
        }
    }

    private static List<Entry> fixed(String... fields) {
        List<Entry> entries = new ArrayList<>();
        for (String field : fields) {
            int equals = field.indexOf('=');
            entries.add(
                    equals < 0
                            ? new Entry(field, "")
                            : new Entry(field.substring(0, equals), field.substring(equals + 1)));
        }
        return List.copyOf(entries);
    }
}
