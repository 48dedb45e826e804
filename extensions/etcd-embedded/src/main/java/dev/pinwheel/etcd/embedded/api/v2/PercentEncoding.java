package dev.pinwheel.etcd.embedded.api.v2;

import java.util.HexFormat;

/** Percent-encodes and decodes URLs. Strings hold one character per byte. */
final class PercentEncoding {
    private static final String LITERAL_IN_PATHS = "-_.~$&+,/:;=@";
    private static final int ESCAPE_LENGTH = 3;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private PercentEncoding() {}

    /** Decodes a path. Plus signs are left as they are. */
    static String decodePath(String encoded) throws MalformedInputException {
        return decode(encoded, '+');
    }

    /** Decodes a query or form parameter's name or value, treating a plus sign as a space. */
    static String decodeParameter(String encoded) throws MalformedInputException {
        return decode(encoded, ' ');
    }

    /** Encodes a path as etcd does in its redirects. */
    static String encodePath(String path) {
        StringBuilder encoded = new StringBuilder(path.length());
        for (int i = 0; i < path.length(); i++) {
            char octet = path.charAt(i);
            boolean isLiteral = octet < 0x80 && Character.isLetterOrDigit(octet);
            if (isLiteral || LITERAL_IN_PATHS.indexOf(octet) >= 0) {
                encoded.append(octet);
            } else {
                encoded.append('%').append(HEX.toHexDigits((byte) octet));
            }
        }
        return encoded.toString();
    }

    private static String decode(String encoded, char plus) throws MalformedInputException {
        StringBuilder decoded = new StringBuilder(encoded.length());
        for (int i = 0; i < encoded.length(); i++) {
            char octet = encoded.charAt(i);
            if (octet == '%') {
                decoded.append(escaped(encoded.substring(i, Math.min(i + ESCAPE_LENGTH, encoded.length()))));
                i += ESCAPE_LENGTH - 1;
            } else {
                decoded.append(octet == '+' ? plus : octet);
            }
        }
        return decoded.toString();
    }

    private static char escaped(String escape) throws MalformedInputException {
        if (escape.length() < ESCAPE_LENGTH || !escape.chars().skip(1).allMatch(HexFormat::isHexDigit)) {
            throw new MalformedInputException("invalid URL escape \"" + escape + "\"");
        }
        return (char) HexFormat.fromHexDigits(escape, 1, ESCAPE_LENGTH);
    }
}
