package dev.pinwheel.etcd.internal.v2;

import dev.pinwheel.etcd.spi.HttpUris;
import dev.pinwheel.etcd.spi.ServerText;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains why a server has no v2 API (C8). The result is a noun phrase that describes the response in an error
 * message.
 */
final class MissingApi {
    private static final Pattern VERSION =
            Pattern.compile("\"etcdserver\"\\s*:\\s*\"(([0-9]{1,4})\\.([0-9]{1,4})[^\"]*)\"");
    private static final Pattern CLIENT_URL = Pattern.compile("\"clientURLs\"\\s*:\\s*\\[\\s*\"([^\"]+)\"");

    private MissingApi() {}

    /**
     * Explains the 404 of a server that does not know the path of a request.
     *
     * @param version the response to {@code GET /version}; empty if there was none
     * @param members the response to {@code GET /members}, which only the port for peers serves; empty if there was
     *     none
     */
    static String explain(URI endpoint, String version, String members) {
        if (members.contains("\"peerURLs\"")) {
            return "a 404, because this is etcd's peer port. Use the client port: "
                    + clientUrl(endpoint, members).orElse("usually 2379");
        }
        Matcher found = VERSION.matcher(version);
        if (!found.find()) {
            String path = endpoint.getRawPath().isEmpty()
                    ? ""
                    : " and that its path " + endpoint.getRawPath() + " is correct";
            return "a 404. It may be an etcd without the v2 API, but it did not report its version."
                    + " Check that the endpoint is etcd's client port" + path
                    + ". The server must be etcd 3.5 or older, started with --enable-v2";
        }
        String name = "etcd " + ServerText.printable(found.group(1));
        int major = Integer.parseInt(found.group(2));
        int minor = Integer.parseInt(found.group(3));
        return major < 3 || (major == 3 && minor < 6)
                ? "a 404, because the v2 API is disabled on this " + name + ". Start it with --enable-v2"
                : "a 404, because " + name + " has no v2 API, which was removed in etcd 3.6."
                        + " Run etcd 3.5 or older with --enable-v2, or use the v3 client";
    }

    /** Returns the client URL of the member whose peer port {@code endpoint} points to. */
    private static Optional<String> clientUrl(URI endpoint, String members) {
        for (String member : members.split("}", -1)) {
            Matcher url = CLIENT_URL.matcher(member);
            if (member.contains(":" + HttpUris.port(endpoint) + "\"") && url.find()) {
                return Optional.of(ServerText.printable(url.group(1)));
            }
        }
        return Optional.empty();
    }
}
