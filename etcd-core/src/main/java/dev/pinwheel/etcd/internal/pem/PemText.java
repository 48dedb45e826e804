package dev.pinwheel.etcd.internal.pem;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Splits PEM text into blocks. {@code CertificateFactory} can't do this, because it fails on a key in the same file.
 * Skips titles and comments, but refuses any other text that may be part of a certificate.
 */
final class PemText {
    /**
     * Matches a block's BEGIN or END marker. Every repetition is bounded, to limit matching time and stack depth. A
     * label must be uppercase, except for cfssl's "Ed25519 PRIVATE KEY".
     */
    private static final Pattern MARK = Pattern.compile("-----(BEGIN|END) ((?:[A-Z0-9.]{1,32} ){0,8}"
            + "(?:CERTIFICATE|REQUEST|KEY|PKCS7|CRL|PARAMETERS)|Ed25519 PRIVATE KEY)-----");

    /**
     * Matches a comment, a BEGIN line that was cut off, or Base64: a full line (encoders wrap at 60 to 76 characters),
     * the start of encoded DER or PEM, or a run that is too long for a path in a title. Requiring mixed case rules out
     * hex digests.
     */
    private static final Pattern BETWEEN_BLOCKS = Pattern.compile("(?m)#.*"
            + "|(?<cutOff>-----(?:B|BE|BEG|BEGI|BEGIN[A-Z0-9 ]*+-{0,4})$)"
            + "|(?:^\\h*+(?=[A-Za-z0-9+/]{60,}+=*+\\h*+$)|\\b(?=(?:MI|LS0t)[A-Za-z0-9+/]{30}|[A-Za-z0-9+/]{200}))"
            + "(?=.{0,59}[a-z])(?=.{0,59}[A-Z])");

    /** The header of a key that older versions of OpenSSL have encrypted. */
    private static final String ENCRYPTED = "Proc-Type: 4,ENCRYPTED";

    /** What is left of a damaged marker, outside a comment. */
    private static final Pattern DAMAGED_MARK = Pattern.compile("(?m)^[^#\\r\\n]*?(?:--|BEGIN )");

    private static final Pattern STARTS_WITH_HASH = Pattern.compile("\\h*+#");
    private static final Pattern ENDS_WITH_HASH = Pattern.compile("#\\h*+$");

    private final String name;
    private final String text;
    private final boolean isOneLine;

    /**
     * Creates a parser for the text.
     *
     * @param name the name of the file, for messages
     */
    PemText(String name, String text) {
        this.name = name;
        this.text = text;
        this.isOneLine = text.strip().lines().count() == 1;
    }

    /**
     * Returns all blocks, except those that are wholly or partly commented out with {@code #}. etcd skips those too.
     *
     * @throws IllegalArgumentException if one is damaged
     */
    List<PemBlock> blocks() {
        List<PemBlock> blocks = new ArrayList<>();
        Matcher mark = MARK.matcher(text);
        String open = null;
        int line = 1; // Of the previous mark.
        int previousMarkEnd = 0;
        boolean followsCommentedBegin = false;
        boolean isLineCommented = false;
        while (mark.find()) {
            String type = mark.group(2);
            String before = text.substring(previousMarkEnd, mark.start());
            boolean isBegin = mark.group(1).equals("BEGIN");
            boolean isCommented = endsInComment(before);
            boolean continuesLine = !isOneLine && lastLine(before).equals(before);
            isLineCommented = isCommented || (isLineCommented && continuesLine);
            // An escaped line break ends no comment, so a comment could hide the next block.
            if (isBegin ? before.endsWith("\\n") : open != null && before.contains("\\n")) {
                throw new IllegalArgumentException(
                        name + " has a literal \\n instead of line breaks. Replace it with real line breaks");
            }
            if (!isBegin && type.equals(open)) {
                if (!isLineCommented && !before.contains("#")) {
                    blocks.add(block(type, before, line));
                }
            } else if (isBegin
                    || !followsCommentedBegin
                    || DAMAGED_MARK.matcher(before).find()) {
                requireClosed(open, line);
                if (!isBegin && !isCommented) {
                    throw new IllegalArgumentException(name + ": the " + PemBlock.readable(type) + " ending at line "
                            + (line + lineEnds(before)) + " has no BEGIN line. Copy the whole file again");
                }
                requireOnlyTitles(before, line);
            }
            open = isBegin && !isCommented ? type : null;
            followsCommentedBegin = isBegin && isCommented;
            line += lineEnds(before);
            previousMarkEnd = mark.end();
        }
        requireClosed(open, line);
        requireOnlyTitles(text.substring(previousMarkEnd), line);
        return blocks;
    }

    private void requireOnlyTitles(String betweenBlocks, int firstLine) {
        Matcher found = BETWEEN_BLOCKS.matcher(betweenBlocks);
        while (found.find()) {
            if (!found.group().startsWith("#")) {
                int line = firstLine + lineEnds(betweenBlocks.substring(0, found.start()));
                String problem = found.group("cutOff") != null
                        ? "is a truncated BEGIN line. Copy the whole file again"
                        : "has Base64 text without valid BEGIN and END lines. If it is Base64-encoded PEM,"
                                + " decode it with base64 -d. Otherwise repair those lines";
                throw new IllegalArgumentException(name + ": line " + line + " " + problem);
            }
        }
    }

    /**
     * Returns whether the mark that follows this text is commented out. If a file has lost its line breaks, a title
     * such as "# Root CA" must not comment out everything after it.
     */
    private boolean endsInComment(String before) {
        String lastLine = lastLine(before);
        return ENDS_WITH_HASH.matcher(lastLine).find()
                || (!isOneLine && STARTS_WITH_HASH.matcher(lastLine).lookingAt());
    }

    private static String lastLine(String text) {
        return text.substring(Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1);
    }

    private void requireClosed(@Nullable String type, int line) {
        if (type != null) {
            throw new IllegalArgumentException(name + ": the " + PemBlock.readable(type) + " starting at line " + line
                    + " has no END line. Copy the whole file again");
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
                    name + ": the " + PemBlock.readable(type) + " starting at line " + line
                            + " is corrupt. Copy the whole file again",
                    incomplete);
        }
    }

    private static int lineEnds(String text) {
        return (int) text.chars().filter(c -> c == '\n').count();
    }
}
