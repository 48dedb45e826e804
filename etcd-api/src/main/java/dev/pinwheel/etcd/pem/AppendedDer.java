package dev.pinwheel.etcd.pem;

import static dev.pinwheel.etcd.pem.Der.INTEGER;
import static dev.pinwheel.etcd.pem.Der.SEQUENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The position of a DER certificate that follows other content in a file. */
record AppendedDer(int start, int end) {
    /** The header of a SEQUENCE that has a length of one or two bytes, and starts with another SEQUENCE. */
    private static final Pattern HEADER = Pattern.compile("\\x30(?:\\x81.|\\x82..)(?=\\x30)", Pattern.DOTALL);

    /** Serial number, algorithm, issuer, validity, subject and key. Signing requests and CRLs have other fields. */
    private static final List<Integer> FIELDS = List.of(INTEGER, SEQUENCE, SEQUENCE, SEQUENCE, SEQUENCE, SEQUENCE);

    /** Finds all complete DER certificates in {@code data}. */
    static List<AppendedDer> in(byte[] data) {
        List<AppendedDer> found = new ArrayList<>();
        Matcher header = HEADER.matcher(new String(data, ISO_8859_1));
        int from = 0;
        while (header.find(from)) {
            int length = header.group().chars().skip(2).reduce(0, (high, low) -> high << Byte.SIZE | low);
            AppendedDer candidate = new AppendedDer(header.start(), header.end() + length);
            if (candidate.end() <= data.length && isCertificate(candidate.bytesIn(data))) {
                found.add(candidate);
                from = candidate.end();
            } else {
                from = candidate.start() + 1;
            }
        }
        return found;
    }

    byte[] bytesIn(byte[] data) {
        return Arrays.copyOfRange(data, start, end);
    }

    private static boolean isCertificate(byte[] sequence) {
        try {
            return Der.elements(sequence).stream()
                    .limit(1)
                    .map(signed -> DerFile.tags(Der.elementsIn(signed.content())))
                    .anyMatch(tags -> Collections.indexOfSubList(tags, FIELDS) >= 0);
        } catch (IllegalArgumentException notDer) {
            return false; // Text can contain the header by chance, for example Japanese in UTF-16.
        }
    }
}
