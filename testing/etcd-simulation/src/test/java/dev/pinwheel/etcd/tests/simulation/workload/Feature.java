package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.tests.simulation.run.Workload;
import java.util.List;

/**
 * A group of usages that share code of the client. A history with only one feature meets the races of that feature much
 * more often than a history with usages of all kinds.
 */
public enum Feature {
    KEYS,
    LEASES,
    SESSIONS,
    LOCKS,
    RECIPES,
    WATCHES;

    /** After one history for each feature, so many mix the usages of all. */
    private static final int MIXED = 2;

    /** So many seeds in a row have each feature once. */
    public static final int ROTATION = values().length + MIXED;

    /** Returns the usages of the feature whose turn it is, or all usages. */
    public static List<Workload> workloadsOf(long seed) {
        int turn = Math.floorMod(seed, ROTATION);
        return turn < values().length ? values()[turn].workloads() : Workload.all();
    }

    public List<Workload> workloads() {
        return switch (this) {
            case KEYS ->
                join(List.of(
                        KeyWorkloads.all(),
                        ReadWorkloads.all(),
                        ChildrenWorkloads.all(),
                        JoinedWorkloads.all(),
                        ClusterWorkloads.all(),
                        AvailabilityWorkloads.all(),
                        LimitWorkloads.all(),
                        ScanWorkloads.all()));
            case LEASES -> LeaseWorkloads.all();
            case SESSIONS -> join(List.of(SessionWorkloads.all(), ClaimWorkloads.all()));
            case LOCKS -> join(List.of(LockWorkloads.all(), ContentionWorkloads.atLocks()));
            case RECIPES -> join(List.of(RecipeWorkloads.all(), ContentionWorkloads.atRecipes()));
            case WATCHES -> join(List.of(WatchWorkloads.all(), MirrorWorkloads.all(), LimitWorkloads.all()));
        };
    }

    private static List<Workload> join(List<List<Workload>> lists) {
        return lists.stream().flatMap(List::stream).toList();
    }
}
