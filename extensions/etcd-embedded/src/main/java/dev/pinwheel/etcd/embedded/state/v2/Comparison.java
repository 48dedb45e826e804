package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The expected value and index of a file. Each is checked only if present.
 *
 * @param modifiedIndex an unsigned number
 */
public record Comparison(Optional<Bytes> value, OptionalLong modifiedIndex) {

    /** Returns the file at {@code key}, or throws if it does not match. */
    FileEntry require(Tree tree, Key key) throws KeysException {
        if (!(tree.find(key) instanceof FileEntry file)) {
            throw KeysException.of(KeysErrorCode.NOT_A_FILE, key);
        }
        String differences = differences(file);
        if (!differences.isEmpty()) {
            throw new KeysException(KeysErrorCode.COMPARE_FAILED, differences);
        }
        return file;
    }

    private String differences(FileEntry file) {
        String values = value.filter(wanted -> !wanted.equals(file.value()))
                .map(wanted -> difference(wanted.octets(), file.value().octets()))
                .orElse("");
        String indexes = modifiedIndex.stream()
                .filter(wanted -> wanted != file.modifiedIndex())
                .mapToObj(wanted -> difference(Long.toUnsignedString(wanted), Long.toString(file.modifiedIndex())))
                .findFirst()
                .orElse("");
        return values.isEmpty() || indexes.isEmpty() ? values + indexes : values + " " + indexes;
    }

    private static String difference(String wanted, String found) {
        return "[" + wanted + " != " + found + "]";
    }
}
