package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Encodes request headers with HPACK (RFC 7541). Adds fields to the dynamic table until it is full, and never evicts
 * them to make room. After the first request, most fields take one byte. Not thread-safe.
 */
final class HeaderEncoder {
    private static final Set<String> SECRET = Set.of("authorization", "proxy-authorization", "cookie", "token");

    /** Headers whose value differs in most requests. Indexing every value would just fill the dynamic table. */
    private static final Set<String> CHANGING = Set.of("grpc-timeout");

    private static final int INDEXED = 0x80;
    private static final int ADDED = 0x40;
    private static final int NEVER_INDEXED = 0x10;
    private static final int RESIZED = 0x20;
    private static final int AUTHORITY = 1;
    private static final int METHOD = 2;
    private static final int POST = 3;
    private static final int PATH = 4;
    private static final int HTTP = 6;
    private static final int HTTPS = 7;

    /** Maps each field or pseudo-header value in the dynamic table to its insertion order, starting at 0. */
    private final Map<Object, Integer> known = new HashMap<>();

    /** Like {@link #known}, but keyed by field name. */
    private final Map<String, Integer> names = new HashMap<>();

    /** Headers that HTTP/2 forbids, or replaces with a pseudo-header. */
    private static final Set<String> NOT_IN_HTTP2 =
            Set.of("host", "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade");

    private final int scheme;
    private int fields;
    private int size;
    private int limit = Frames.HEADER_TABLE;
    private boolean isReset;

    HeaderEncoder(boolean isTls) {
        scheme = isTls ? HTTPS : HTTP;
    }

    /**
     * Checks that a request can be sent without changes.
     *
     * @throws IllegalArgumentException if it cannot; the message says why
     */
    static void requireSendable(HttpRequest request) {
        requireLatin("the URI", request.uri().toString());
        List<Headers.Field> headers = request.headers().fields();
        for (int i = 0; i < headers.size(); i++) {
            String name = headers.get(i).name();
            requireLatin("the header " + name, headers.get(i).value());
            if (NOT_IN_HTTP2.contains(name.toLowerCase(Locale.ROOT))) {
                throw new IllegalArgumentException("HTTP/2 does not allow the " + name + " header. Remove it");
            }
        }
    }

    private static void requireLatin(String what, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                throw new IllegalArgumentException(
                        what + " contains characters that HTTP does not allow. Encode them first");
            }
        }
    }

    /** Applies the server's SETTINGS_HEADER_TABLE_SIZE. */
    void limit(long bytes) {
        int newLimit = (int) Math.min(bytes, Frames.HEADER_TABLE);
        if (newLimit != limit) {
            limit = newLimit;
            known.clear();
            names.clear();
            fields = 0;
            size = 0;
            isReset = true;
        }
    }

    /** Adds the header block of a request to a frame. */
    void encode(HttpRequest request, FrameBuffer out) {
        if (isReset) {
            out.number(RESIZED, 5, 0); // Empties the table.
            out.number(RESIZED, 5, limit);
            isReset = false;
        }
        if (request.method().equals("POST")) {
            out.number(INDEXED, 7, POST);
        } else {
            out.number(0, 4, METHOD);
            out.text(request.method());
        }
        out.number(INDEXED, 7, scheme);
        pseudoHeader(AUTHORITY, request.uri().getRawAuthority(), out);
        String query = request.uri().getRawQuery();
        String path = request.uri().getRawPath().isEmpty() ? "/" : request.uri().getRawPath();
        pseudoHeader(PATH, query == null ? path : path + "?" + query, out);
        List<Headers.Field> headers = request.headers().fields();
        for (int i = 0; i < headers.size(); i++) {
            field(headers.get(i), out);
        }
    }

    private void pseudoHeader(int name, String value, FrameBuffer out) {
        Integer before = known.get(value);
        if (before != null) {
            out.number(INDEXED, 7, index(before));
        } else {
            boolean isAdded = add(value, ":authority".length() + value.length());
            out.number(isAdded ? ADDED : 0, isAdded ? 6 : 4, name);
            out.text(value);
        }
    }

    private void field(Headers.Field field, FrameBuffer out) {
        Integer before = known.get(field);
        if (before != null) {
            out.number(INDEXED, 7, index(before));
            return;
        }
        String name = field.name().toLowerCase(Locale.ROOT);
        Integer sameName = names.get(name);
        int nameIndex = sameName == null ? 0 : index(sameName);
        boolean isSecret = SECRET.contains(name);
        boolean isAdded = !isSecret
                && (sameName == null || !CHANGING.contains(name))
                && add(field, name.length() + field.value().length());
        out.number(isAdded ? ADDED : isSecret ? NEVER_INDEXED : 0, isAdded ? 6 : 4, nameIndex);
        if (nameIndex == 0) {
            out.text(name);
        }
        out.text(field.value());
        if (isAdded) {
            names.putIfAbsent(name, fields - 1);
        }
    }

    private boolean add(Object key, int length) {
        int bytes = length + 32; // The per-entry overhead (RFC 7541, section 4.1).
        if (size + bytes > limit) {
            return false;
        }
        size += bytes;
        known.put(key, fields++);
        return true;
    }

    private int index(int fieldsBefore) {
        return HeaderTable.FIXED_FIELDS + fields - fieldsBefore;
    }
}
