package dev.pinwheel.etcd.embedded.cluster.members;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the peer URLs of a member. */
public final class PeerUrls {
    private static final Pattern URL =
            Pattern.compile("(https?|unixs?):(//(?<host>[^/?#]*))?(?<path>[^?#]*)([?#].*)?", Pattern.DOTALL);
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[[^\\]]*\\]|[^:\\[\\] ]*):[^:\\[\\] ]*");

    private PeerUrls() {}

    /** Returns etcd's message about the first invalid URL; empty if all are valid. */
    public static Optional<String> error(List<String> urls) {
        return urls.isEmpty()
                ? Optional.of("no valid URLs given")
                : urls.stream().flatMap(url -> error(url.strip()).stream()).findFirst();
    }

    public static List<String> normalized(List<String> urls) {
        return urls.stream().map(String::strip).sorted().toList();
    }

    private static Optional<String> error(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            return Optional.of("URL scheme must be http, https, unix, or unixs: " + url);
        }
        String host = Optional.ofNullable(parts.group("host")).orElse("");
        if (!HOST_AND_PORT.matcher(host).matches()) {
            return Optional.of("URL address does not have the form \"host:port\": " + url);
        }
        return parts.group("path").isEmpty() ? Optional.empty() : Optional.of("URL must not contain a path: " + url);
    }
}
