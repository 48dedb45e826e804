package dev.pinwheel.etcd.internal.v3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Headers.Field;
import java.net.URLEncoder;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The headers that the application adds to its requests (K1.2). Their values are secrets. */
public record CustomHeaders(Headers headers) {
    public static final CustomHeaders NONE = new CustomHeaders(Headers.none());

    private static final Pattern NAME = Pattern.compile("[a-z0-9_.-]+");
    private static final Pattern VALUE = Pattern.compile("[ -~]+");

    /**
     * The names that HTTP, gRPC or the client sets. Start the client's future headers with "pinwheel-", because
     * reserving another name would break the applications that use it.
     */
    private static final Pattern RESERVED = Pattern.compile("(grpc|pinwheel|content)-.*|token|hasleader|user-agent|host"
            + "|te|trailer|expect|accept(-encoding)?|(proxy-)?connection|keep-alive|transfer-encoding|upgrade");

    /** How many bytes of an error page to mask and keep. This bounds the cost; messages quote far less. */
    private static final int MAX_ERROR_PAGE = 64 * 1024;

    /** Short values, such as "0" or "no", occur in other words by chance, so they are masked only as whole words. */
    private static final int MAX_SHORT_VALUE = 7;

    /** Returns a copy with this header, which replaces any header of the same name. */
    public CustomHeaders with(String name, String value) {
        String key = name.toLowerCase(Locale.ROOT);
        if (!NAME.matcher(key).matches()) {
            // Don't quote the name, because it may be a whole header line, including the secret.
            throw new IllegalArgumentException("header name must contain only letters, digits, '-', '_' and '.'");
        }
        if (RESERVED.matcher(key).matches()) {
            String fix = key.equals("token") ? "Use tokenFrom(...) instead" : "Use a different name";
            throw new IllegalArgumentException("header \"" + key + "\" is reserved. " + fix);
        }
        if (!VALUE.matcher(value.strip()).matches()) {
            throw new IllegalArgumentException("the value of header \"" + key + "\" must be non-empty printable ASCII");
        }
        Headers others = new Headers(headers.fields().stream()
                .filter(field -> !field.name().equalsIgnoreCase(key))
                .toList());
        return new CustomHeaders(others.withSecret(key, value.strip()));
    }

    boolean isEmpty() {
        return headers.fields().isEmpty();
    }

    /**
     * Masks the values in an error response. A gateway may repeat the key that it rejects, and exceptions quote the
     * response. etcd's own errors stay intact, because their wording determines how the client reacts.
     */
    Response maskIn(Response response) {
        if (isEmpty()) {
            return response;
        }
        Optional<GrpcStatus> status = GrpcStatus.of(response);
        if (status.isPresent() && (status.get().isSuccess() || ErrorMeaning.isFromEtcd(status.get()))) {
            return response;
        }
        Pattern secrets = secrets();
        String page = new String(response.body(), 0, Math.min(response.body().length, MAX_ERROR_PAGE), UTF_8);
        return new Response(
                response.endpoint(),
                response.status(),
                maskMessage(response.headers(), secrets),
                secrets.matcher(page).replaceAll("***").getBytes(UTF_8),
                maskMessage(response.trailers(), secrets),
                response.isRepeated(),
                response.sentAt());
    }

    /** Matches each value, with or without a scheme such as "Bearer". */
    private Pattern secrets() {
        return Pattern.compile(headers.fields().stream()
                .map(Field::value)
                .flatMap(value -> Stream.of(value, value.substring(value.indexOf(' ') + 1)))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .map(CustomHeaders::patternOf)
                .collect(Collectors.joining("|")));
    }

    private static String patternOf(String value) {
        String literal = Pattern.quote(value);
        return value.length() > MAX_SHORT_VALUE ? literal : "(?<!\\p{Alnum})" + literal + "(?!\\p{Alnum})";
    }

    private static Headers maskMessage(Headers received, Pattern secrets) {
        return new Headers(received.fields().stream()
                .map(field -> field.name().equalsIgnoreCase("grpc-message") ? maskMessage(field, secrets) : field)
                .toList());
    }

    private static Field maskMessage(Field message, Pattern secrets) {
        String masked = secrets.matcher(GrpcStatus.decode(message.value())).replaceAll("***");
        return new Field(message.name(), URLEncoder.encode(masked, UTF_8).replace("+", "%20"));
    }
}
