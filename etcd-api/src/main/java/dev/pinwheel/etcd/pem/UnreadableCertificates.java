package dev.pinwheel.etcd.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import java.lang.System.Logger.Level;
import java.util.regex.Pattern;

/**
 * Reports certificates in the parts of a file that the parser skips. They cause a warning rather than an error, because
 * the rest of the file is usable, and people also disable a certificate by altering its markers.
 */
final class UnreadableCertificates {
    /** Two nested SEQUENCE headers, followed by the version field of an X.509 v3 certificate. */
    private static final Pattern DER_START =
            Pattern.compile("(?:\\x30(?:\\x81.|\\x82..)){2}\\xa0\\x03\\x02\\x01\\x02", Pattern.DOTALL);

    /** The start of a block, plain or in Base64, as it looks if UTF-16 is decoded in the wrong byte order. */
    private static final Pattern SWAPPED_START = Pattern.compile(swapped("BEGIN") + "|" + swapped("CRUdJTi"));

    private UnreadableCertificates() {}

    static boolean hasDerStart(byte[] data) {
        return DER_START.matcher(new String(data, ISO_8859_1)).find();
    }

    static boolean hasSwappedStart(String text) {
        return SWAPPED_START.matcher(text).find();
    }

    static void warn(String file, String problemAndFix) {
        System.getLogger(UnreadableCertificates.class.getName())
                .log(Level.WARNING, "ignoring part of {0}: {1}", file, problemAndFix);
    }

    private static String swapped(String text) {
        return new String(text.getBytes(UTF_16BE), UTF_16LE);
    }
}
