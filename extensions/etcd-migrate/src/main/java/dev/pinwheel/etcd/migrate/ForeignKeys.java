package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.migrate.Inventory.Entry;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the v3 keys that the copy has not written, and so must not delete.
 *
 * <p>They are from before the migration. But if an owner has written the same value again, the key has a later revision
 * and the same hash, as if it were copied. So each guess must have the checksum that the copy has stored for these
 * keys.
 *
 * @param began the revision at which the state was created
 */
record ForeignKeys(Map<Bytes, Entry> entries, long began) {

    /**
     * Returns an empty value if the keys cannot be told from those that v2 has deleted.
     *
     * @param checksum empty in the states of the first release; then every key that v3 had before is kept
     * @param inV2 the keys that the copy is about to write or keep
     */
    Optional<Set<Bytes>> find(OptionalLong checksum, Stream<Bytes> inV2) {
        Set<Bytes> untouched = untouchedAnd((key, entry) -> false);
        if (checksum.equals(OptionalLong.of(checksum(untouched, entries)))) {
            return Optional.of(untouched);
        }
        Set<Bytes> wanted = inV2.collect(Collectors.toSet());
        Set<Bytes> writtenAgain = untouchedAnd((key, entry) -> !wanted.contains(key) && entry.created() <= began);
        Set<Bytes> createdAgain = untouchedAnd((key, entry) -> !wanted.contains(key));
        if (checksum.isEmpty() || createdAgain.equals(untouched)) {
            return Optional.of(writtenAgain);
        }
        return Stream.of(writtenAgain, createdAgain)
                .filter(guess -> checksum(guess, entries) == checksum.getAsLong())
                .findFirst();
    }

    static long checksum(Set<Bytes> keys, Map<Bytes, Entry> entries) {
        return entries.entrySet().stream()
                .filter(entry -> keys.contains(entry.getKey()))
                .mapToLong(entry -> entry.getValue().hash())
                .sum();
    }

    private Set<Bytes> untouchedAnd(BiPredicate<Bytes, Entry> more) {
        return entries.entrySet().stream()
                .filter(entry -> entry.getValue().lease() == 0)
                .filter(entry -> entry.getValue().revision() <= began || more.test(entry.getKey(), entry.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
