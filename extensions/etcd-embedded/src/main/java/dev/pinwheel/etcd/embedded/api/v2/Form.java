package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v2.KeysErrorCode;
import dev.pinwheel.etcd.embedded.state.v2.KeysException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parameters of a request, as byte strings. If a name occurs twice, the first value wins. */
final class Form {
    /** The maximum length of an encoded form. */
    static final int MAX_BODY = 10_485_760;

    private static final String FORM_TYPE = "application/x-www-form-urlencoded";
    private static final String TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
    private static final Pattern CONTENT_TYPE = Pattern.compile("\\s*(" + TOKEN + "(?:/" + TOKEN + ")?)\\s*" + "(;\\s*"
            + TOKEN + "\\s*=\\s*(" + TOKEN + "|\"([^\"\\\\]|\\\\.)*\")\\s*)*;?\\s*");
    private static final Pattern DIGITS = Pattern.compile("[0-9]+");

    private final Map<String, String> values;

    private Form(Map<String, String> values) {
        this.values = values;
    }

    /** Reads the query, and the body of a PUT or POST if it is a form. The values in the body take precedence. */
    static Form of(Request request) throws KeysException {
        Map<String, String> values = new HashMap<>();
        if (request.method().equals("PUT") || request.method().equals("POST")) {
            readBody(request, values);
        }
        read(request.rawQuery(), values);
        return new Form(values);
    }

    Map<String, String> values() {
        return Collections.unmodifiableMap(values);
    }

    Optional<Bytes> value(String name) {
        return Optional.ofNullable(values.get(name)).map(Bytes::new);
    }

    boolean flag(String name) throws KeysException {
        return flag(name, "\"" + name + "\"").orElse(false);
    }

    /** Reads an optional boolean parameter. If it is invalid, the error refers to it as {@code nameInError}. */
    Optional<Boolean> flag(String name, String nameInError) throws KeysException {
        Optional<Bytes> text = value(name);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                switch (text.get().octets()) {
                    case "1", "t", "T", "TRUE", "true", "True" -> true;
                    case "0", "f", "F", "FALSE", "false", "False" -> false;
                    default -> throw invalid(KeysErrorCode.INVALID_FIELD, nameInError);
                });
    }

    /** Reads an index as an unsigned number; empty if it is missing or 0. */
    OptionalLong index(String name) throws KeysException {
        Optional<Bytes> text = value(name);
        long index = text.isEmpty() ? 0 : unsigned(text.get(), KeysErrorCode.INDEX_NOT_A_NUMBER, name);
        return index == 0 ? OptionalLong.empty() : OptionalLong.of(index);
    }

    /** Reads an unsigned number of seconds. Returns empty if the parameter is missing or has no value. */
    OptionalLong seconds(String name) throws KeysException {
        Optional<Bytes> text = value(name).filter(bytes -> !bytes.isEmpty());
        return text.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(unsigned(text.get(), KeysErrorCode.TTL_NOT_A_NUMBER, name));
    }

    private static long unsigned(Bytes text, KeysErrorCode code, String name) throws KeysException {
        // Check for ASCII digits first, because parseUnsignedLong also accepts a plus sign and non-ASCII digits.
        if (DIGITS.matcher(text.octets()).matches()) {
            try {
                return Long.parseUnsignedLong(text.octets());
            } catch (NumberFormatException beyond64Bits) {
                // Reported below.
            }
        }
        throw invalid(code, "\"" + name + "\"");
    }

    private static void readBody(Request request, Map<String, String> values) throws KeysException {
        Optional<String> contentType = request.contentType().filter(header -> !header.isEmpty());
        if (contentType.isEmpty()) {
            return;
        }
        Matcher type = CONTENT_TYPE.matcher(contentType.get());
        if (!type.matches()) {
            throw unreadable("mime: no media type");
        }
        if (type.group(1).equalsIgnoreCase(FORM_TYPE)) {
            if (request.bodyError().isPresent()) {
                throw unreadable(request.bodyError().get());
            }
            String body = request.body().octets();
            if (body.length() > MAX_BODY) {
                throw unreadable("http: POST too large");
            }
            read(body, values);
        }
    }

    private static void read(String encoded, Map<String, String> values) throws KeysException {
        for (String pair : encoded.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            if (pair.indexOf(';') >= 0) {
                throw unreadable("invalid semicolon separator in query");
            }
            int equals = pair.indexOf('=');
            try {
                String name = PercentEncoding.decodeParameter(equals < 0 ? pair : pair.substring(0, equals));
                String value = equals < 0 ? "" : PercentEncoding.decodeParameter(pair.substring(equals + 1));
                values.putIfAbsent(name, value);
            } catch (MalformedInputException malformed) {
                throw unreadable(malformed.message());
            }
        }
    }

    private static KeysException invalid(KeysErrorCode code, String nameInError) {
        return new KeysException(code, "invalid value for " + nameInError);
    }

    private static KeysException unreadable(String cause) {
        return new KeysException(KeysErrorCode.INVALID_FORM, cause);
    }
}
