package dev.pinwheel.etcd.embedded.api.v2;

import java.util.ArrayDeque;
import java.util.Deque;

/** Removes empty, dot and double-dot segments from paths, and redirects clients to the result. */
final class CleanPath {

    private CleanPath() {}

    /** Returns the clean form of a decoded path. Keeps a trailing slash. */
    static String of(String path) {
        Deque<String> segments = new ArrayDeque<>();
        for (String segment : path.split("/", -1)) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                segments.addLast(segment);
            }
        }
        String clean = "/" + String.join("/", segments);
        return path.endsWith("/") && !segments.isEmpty() ? clean + "/" : clean;
    }

    /** Returns a redirect to the clean path. */
    static FullResponse redirect(Request request, String cleanPath) {
        String query = request.rawQuery().isEmpty() ? "" : "?" + request.rawQuery();
        String location = PercentEncoding.encodePath(cleanPath) + query;
        FullResponse response = request.method().equals("GET") || request.isHead()
                ? FullResponse.of(301, "text/html; charset=utf-8", page(location))
                : FullResponse.empty(301);
        return response.with("Location", location);
    }

    private static String page(String location) {
        String escaped = location.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&#34;")
                .replace("'", "&#39;");
        return "<a href=\"" + escaped + "\">Moved Permanently</a>.\n\n";
    }
}
