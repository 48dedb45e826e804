package dev.pinwheel.etcd.internal.curl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes a request as a curl command for a POSIX shell, on one line. */
record CurlCommand(Secrets secrets) {
    /** Headers that are the same for every request, and would only clutter the command. */
    private static final Set<String> OMITTED_HEADERS = Set.of("accept-encoding", "user-agent");

    /** Stays below Linux's limit of 128 KiB per argument. */
    private static final int MAX_ARGUMENT_LENGTH = 100_000;

    String of(HttpRequest request) {
        // -g disables globbing, which would misread the brackets of an IPv6 address.
        StringBuilder line = new StringBuilder("curl -g");
        byte @Nullable [] body = request.body().orElse(null);
        if (request.method().equals("HEAD")) {
            line.append(" --head"); // With -X HEAD, curl would wait for a body.
        } else if (!request.method().equals("GET") || body != null) {
            line.append(" -X ").append(request.method());
        }
        line.append(' ').append(quoted(secrets.maskedUri(request.uri())));
        for (Headers.Field field : request.headers().fields()) {
            if (!OMITTED_HEADERS.contains(field.name().toLowerCase(Locale.ROOT))) {
                line.append(" -H ").append(quoted(field.toString())); // Field.toString() masks secret values.
            }
        }
        return body == null ? line.toString() : withBody(line, secrets.maskedBody(request, body));
    }

    private static String withBody(StringBuilder line, byte[] body) {
        String text = new String(body, UTF_8);
        boolean isPlain = body.length <= MAX_ARGUMENT_LENGTH
                && text.codePoints().allMatch(CurlCommand::isPrintable)
                && text.indexOf('\uFFFD') < 0; // The replacement character: the body may not be UTF-8.
        return isPlain
                ? line + " --data-raw " + quoted(text)
                : "printf " + format(body) + " | " + line + " --data-binary @-";
    }

    private static boolean isPrintable(int character) {
        int type = Character.getType(character);
        return !Character.isISOControl(character)
                && type != Character.LINE_SEPARATOR
                && type != Character.PARAGRAPH_SEPARATOR;
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /** Returns a printf format string that outputs these bytes, escaping those that cannot appear on a command line. */
    private static String format(byte[] bytes) {
        StringBuilder format = new StringBuilder("'");
        for (int i = 0; i < bytes.length; i++) {
            int b = bytes[i] & 0xff;
            boolean isPlain = b >= ' ' && b < 0x7f && "'\\%".indexOf(b) < 0 && !(i == 0 && b == '-');
            if (isPlain) {
                format.append((char) b);
            } else {
                format.append('\\').append(b >> 6).append(b >> 3 & 7).append(b & 7);
            }
        }
        return format.append('\'').toString();
    }
}
