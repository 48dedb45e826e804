package dev.pinwheel.etcd.internal.v3.once;

/** A 64-bit hash of a model state, wide enough to distinguish millions of states. */
final class Fingerprint {
    private long hash = 0x9e3779b97f4a7c15L;

    Fingerprint add(long number) {
        long mixed = (hash ^ number) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ (mixed >>> 32)) * 0xc4ceb9fe1a85ec53L;
        hash = mixed ^ (mixed >>> 29);
        return this;
    }

    long hash() {
        return hash;
    }

    /** A compact set of hashes, stored in an open-addressing table. */
    static final class Seen {
        private long[] table = new long[1 << 16];
        private int size;

        /** Returns whether the hash is new. */
        boolean add(long hash) {
            if (2L * size > table.length) {
                grow();
            }
            boolean isNew = put(hash == 0 ? 1 : hash);
            size += isNew ? 1 : 0;
            return isNew;
        }

        private boolean put(long hash) {
            int at = (int) hash & (table.length - 1);
            while (table[at] != 0) {
                if (table[at] == hash) {
                    return false;
                }
                at = (at + 1) & (table.length - 1);
            }
            table[at] = hash;
            return true;
        }

        private void grow() {
            long[] old = table;
            table = new long[2 * old.length];
            for (long hash : old) {
                if (hash != 0) {
                    put(hash);
                }
            }
        }

        int size() {
            return size;
        }
    }
}
