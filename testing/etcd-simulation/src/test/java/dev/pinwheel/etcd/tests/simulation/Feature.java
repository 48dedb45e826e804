package dev.pinwheel.etcd.tests.simulation;

import java.util.List;

/**
 * A group of usages that share code of the client. A history with only one feature meets the races of that feature much
 * more often than a history with usages of all kinds.
 */
enum Feature {
    KEYS,
    LEASES,
    SESSIONS,
    LOCKS,
    RECIPES,
    WATCHES;

    /** After one history for each feature, so many mix the usages of all. */
    private static final int MIXED = 2;

    /** So many seeds in a row have each feature once. */
    static final int ROTATION = values().length + MIXED;

    /** Returns the usages of the feature whose turn it is, or all usages. */
    static List<Usage> usagesOf(long seed) {
        int turn = Math.floorMod(seed, ROTATION);
        return turn < values().length ? values()[turn].usages() : Usage.all();
    }

    List<Usage> usages() {
        return switch (this) {
            case KEYS ->
                join(List.of(
                        KeyUsages.all(),
                        ReadUsages.all(),
                        ChildrenUsages.all(),
                        JoinedUsages.all(),
                        ClusterUsages.all(),
                        AvailabilityUsages.all(),
                        LoadUsages.all(),
                        ScanUsages.all()));
            case LEASES -> LeaseUsages.all();
            case SESSIONS -> join(List.of(SessionUsages.all(), ClaimUsages.all()));
            case LOCKS -> join(List.of(LockUsages.all(), CrowdUsages.atLocks()));
            case RECIPES -> join(List.of(RecipeUsages.all(), CrowdUsages.atRecipes()));
            case WATCHES -> join(List.of(WatchUsages.all(), MirrorUsages.all(), LoadUsages.all()));
        };
    }

    private static List<Usage> join(List<List<Usage>> lists) {
        return lists.stream().flatMap(List::stream).toList();
    }
}
