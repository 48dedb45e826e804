package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the member URLs in one response. etcd stores some URLs that Java cannot parse, such as
 * {@code http://[127.0.0.1]:2380} in 3.4. Those are skipped, because an operator needs the member list to repair them.
 */
public final class MemberUrls {
    private static final System.Logger LOG = BackgroundLog.named("dev.pinwheel.etcd");

    // These limits bound how much a broken server can write to the log.
    private static final int MAX_REPORTED_URLS = 10;
    private static final int MAX_REPORTED_LENGTH = 300;

    private final List<String> skipped = new ArrayList<>();

    /** Parses a member's URLs, skipping any that are malformed. */
    public List<URI> parse(String memberId, List<String> urls) {
        List<URI> parsed = new ArrayList<>();
        for (String url : urls) {
            try {
                parsed.add(new URI(url));
            } catch (URISyntaxException malformed) {
                if (skipped.size() < MAX_REPORTED_URLS) {
                    String text = "member " + memberId + " has \"" + withoutUserInfo(url) + "\"";
                    skipped.add(text.substring(0, Math.min(text.length(), MAX_REPORTED_LENGTH)));
                }
            }
        }
        return parsed;
    }

    /** Logs one warning that names the skipped URLs, if there are any. */
    public void reportSkipped() {
        if (!skipped.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "skipping malformed URLs: " + ServerText.printable(String.join(", ", skipped))
                            + ". Fix peer URLs with members().update(...)"
                            + " and client URLs with --advertise-client-urls");
        }
    }

    private static String withoutUserInfo(String url) {
        return url.replaceFirst("(?s)^([a-z]+://)?.*@", "$1***@");
    }
}
