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
 * Finds the v3 keys that the copy did not write, and therefore must not delete ("foreign" keys).
 *
 * <p>These keys predate the migration, so their revision normally identifies them. But if an application rewrites one
 * with the same value, it has a newer revision and an unchanged hash, and looks like a copied key. This class therefore
 * tries several candidate sets against the checksum that the copy stored for the foreign keys.
 *
 * @param began the revision at which the state was created
 */
record ForeignKeys(Map<Bytes, Entry> entries, long began) {

    /**
     * Returns the foreign keys, or empty if they cannot be distinguished from copied keys that have since been deleted
     * in v2.
     *
     * @param checksum empty if the first release wrote the state, in which case every key that v3 had before is kept
     * @param inV2 the keys that the copy is about to write or keep
     */
    Optional<Set<Bytes>> find(OptionalLong checksum, Stream<Bytes> inV2) {
        Set<Bytes> untouched = untouchedAnd((_, _) -> false);
        if (checksum.equals(OptionalLong.of(checksum(untouched, entries)))) {
            return Optional.of(untouched);
        }
        Set<Bytes> wanted = inV2.collect(Collectors.toSet());
        Set<Bytes> writtenAgain = untouchedAnd((key, entry) -> !wanted.contains(key) && entry.created() <= began);
        Set<Bytes> createdAgain = untouchedAnd((key, _) -> !wanted.contains(key));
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
