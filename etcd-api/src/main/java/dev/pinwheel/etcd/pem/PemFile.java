package dev.pinwheel.etcd.pem;

import java.util.Base64;
import java.util.List;

/**
 * A file with certificates or keys: PEM with any text around it, or DER.
 *
 * @param name the file name, for error messages
 */
record PemFile(String name, List<PemBlock> blocks) {
    /** The start of a PEM file that has itself been Base64-encoded, as in a Kubernetes Secret. */
    private static final String ENCODED_TWICE = "LS0tLS1CRUdJTi";

    PemFile {
        blocks = List.copyOf(blocks);
    }

    /**
     * Parses a file's content.
     *
     * @throws IllegalArgumentException if a part of it is damaged, or the file has another format
     */
    static PemFile parse(String name, byte[] file) {
        if (DerFile.isBinary(file)) {
            return new PemFile(name, List.of(DerFile.parse(name, file)));
        }
        String text = PemText.decode(file);
        String start = text.stripLeading();
        if (start.isEmpty()) {
            throw new IllegalArgumentException(name + " is empty");
        }
        if (start.startsWith(ENCODED_TWICE)) {
            return parse(name, decoded(name, text));
        }
        if (start.startsWith("{")) {
            throw new IllegalArgumentException(name + " is JSON; if cfssl has written it, make PEM files from it with:"
                    + " cfssljson -f " + quoted(name) + " -bare NEW_NAME");
        }
        // Unescape literal \n sequences, which often remain when PEM is copied from JSON or an environment variable.
        return new PemFile(name, new PemText(name, text.replace("\\n", "\n")).blocks());
    }

    private static byte[] decoded(String name, String text) {
        try {
            return Base64.getMimeDecoder().decode(text);
        } catch (IllegalArgumentException incomplete) {
            throw new IllegalArgumentException(name + " is not complete; copy the whole file again", incomplete);
        }
    }

    /** Returns whether any block's type ends with {@code type}. */
    boolean has(String type) {
        return blocks.stream().anyMatch(block -> block.type().endsWith(type));
    }

    /** Quotes a file name for use in a shell command. */
    static String quoted(String name) {
        return "'" + name.replace("'", "'\\''") + "'";
    }
}
