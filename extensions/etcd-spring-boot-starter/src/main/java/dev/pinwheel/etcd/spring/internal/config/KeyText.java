package dev.pinwheel.etcd.spring.internal.config;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.spring.internal.client.SetupException;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes values as text, allowing for the encodings, byte-order marks and trailing newlines that editors and shells
 * produce.
 */
final class KeyText {
    private static final Pattern ONE_LINE = Pattern.compile("([^\r\n]*+)[\r\n]\\s*");

    private KeyText() {}

    /** Strips the trailing newline that {@code echo} and editors add. Multi-line values are left unchanged. */
    static String withoutLineEnd(String text) {
        Matcher line = ONE_LINE.matcher(text);
        return line.matches() ? line.group(1) : text;
    }

    static String of(KeyOrigin origin, KeyValue entry) {
        byte[] bytes = entry.valueBytes().toByteArray();
        char start = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        Charset charset = start == 0xFEFF || start == 0xFFFE ? UTF_16 : UTF_8;
        String text;
        try {
            text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException _) {
            if (!Documents.isProperties(origin.key())) {
                throw notText(origin);
            }
            // Fall back to the Windows variant of ISO 8859-1, the traditional encoding of properties files.
            text = new String(bytes, Charset.forName("windows-1252"));
        }
        if (text.indexOf(0) >= 0) {
            throw notText(origin);
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private static SetupException notText(KeyOrigin origin) {
        return new SetupException(
                "The value of " + origin + " is not valid UTF-8 text.",
                "Save it as UTF-8, or move the key out of the imported prefix.");
    }
}
