package dev.pinwheel.etcd.pem;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds certificates and keys in a text, whatever surrounds them. */
final class PemText {
    /**
     * The first or last line of a block. Some editors replace hyphens by dashes. Each repetition has a limit, which
     * bounds time and stack; Base64 ignores the further dashes.
     */
    private static final Pattern MARK = Pattern.compile(
            "\\p{Pd}{3} ?(BEGIN|END) ((?:[A-Z0-9]{1,32} ){0,8}(?:CERTIFICATE|REQUEST|KEY|PKCS7)) ?\\p{Pd}{3}");

    /** The header of a key that older versions of OpenSSL have encrypted. */
    private static final String ENCRYPTED = "Proc-Type: 4,ENCRYPTED";

    private final String name;
    private final String text;

    /**
     * Prepares the search.
     *
     * @param name the name of the file, for messages
     */
    PemText(String name, String text) {
        this.name = name;
        this.text = text;
    }

    /** Decodes UTF-8, and UTF-16 as Windows writes it. */
    static String decode(byte[] file) {
        Charset charset = UTF_8;
        if (file.length > 1 && (file[1] == 0 || file[0] == (byte) 0xff)) {
            charset = UTF_16LE;
        } else if (file.length > 1 && (file[0] == 0 || file[0] == (byte) 0xfe)) {
            charset = UTF_16BE;
        }
        String text = new String(file, charset);
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    /**
     * Returns all blocks.
     *
     * @throws IllegalArgumentException if one is not complete
     */
    List<PemBlock> blocks() {
        List<PemBlock> blocks = new ArrayList<>();
        Matcher mark = MARK.matcher(text);
        String open = null;
        int line = 1; // Where the last block begins.
        int start = 0;
        while (mark.find()) {
            String type = mark.group(2);
            if (mark.group(1).equals("BEGIN")) {
                requireClosed(open, line);
                open = type;
                line += lineEnds(start, mark.start());
                start = mark.end();
            } else if (type.equals(open)) {
                blocks.add(block(type, text.substring(start, mark.start()), line));
                open = null;
            } else {
                requireClosed(open, line);
                throw new IllegalArgumentException(name + ": line " + (line + lineEnds(start, mark.start()))
                        + " ends a " + PemBlock.readable(type) + " without a BEGIN line; copy the whole file again");
            }
        }
        requireClosed(open, line);
        return blocks;
    }

    private void requireClosed(@Nullable String type, int line) {
        if (type != null) {
            throw new IllegalArgumentException(name + ": the " + PemBlock.readable(type) + " that begins in line "
                    + line + " has no END line; copy the whole file again");
        }
    }

    private PemBlock block(String type, String content, int line) {
        if (content.contains(ENCRYPTED)) {
            return new PemBlock("ENCRYPTED " + type, new byte[0], line);
        }
        try {
            return new PemBlock(type, Base64.getMimeDecoder().decode(content), line);
        } catch (IllegalArgumentException incomplete) {
            throw new IllegalArgumentException(
                    name + ": the " + PemBlock.readable(type) + " that begins in line " + line
                            + " is damaged; copy the whole file again",
                    incomplete);
        }
    }

    private int lineEnds(int from, int to) {
        return (int) text.substring(from, to).chars().filter(c -> c == '\n').count();
    }
}
