package dev.pinwheel.etcd.embedded.wire.http2;

import dev.pinwheel.etcd.embedded.request.Header;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The header fields that every HPACK decoder knows (RFC 7541, appendix A). */
final class StaticTable {
    static final List<Header> FIELDS = Stream.of(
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
                    "www-authenticate")
            .map(StaticTable::field)
            .toList();

    /** Maps each field to its index. A name with an empty value maps to the first field with that name. */
    private static final Map<Header, Integer> INDEXES = new HashMap<>();

    static {
        for (int i = FIELDS.size(); i > 0; i--) {
            Header field = FIELDS.get(i - 1);
            INDEXES.put(new Header(field.name(), ""), i);
            INDEXES.put(field, i);
        }
    }

    private StaticTable() {}

    /** Returns the index of a field, or 0. */
    static int indexOf(Header field) {
        int index = INDEXES.getOrDefault(field, 0);
        return index > 0 && FIELDS.get(index - 1).equals(field) ? index : 0;
    }

    /** Returns the index of a field with this name, or 0. */
    static int indexOf(String name) {
        return INDEXES.getOrDefault(new Header(name, ""), 0);
    }

    private static Header field(String text) {
        int equals = text.indexOf('=');
        return equals < 0 ? new Header(text, "") : new Header(text.substring(0, equals), text.substring(equals + 1));
    }
}
