package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.v2.watch.Watches.A;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.ID;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.dir;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.file;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchEvent.Difference;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KnownNodesTest {
    private final KnownNodes known = new KnownNodes(new Scope("/d", true));

    @Test // W6
    void differences_areTheUnknownChanges() {
        Node sub = dir("/d/s", 2, file("/d/s/gone", 3), file("/d/s/same", 4));
        known.begin(Optional.of(dir("/d", 2, sub, file("/d/old", 5))));

        List<Difference> differences = gap(
                GapReason.HISTORY_CLEARED,
                10,
                dir("/d", 2, dir("/d/s", 2, file("/d/s/same", 4)), file("/d/old", 12), file("/d/new", 11)));

        assertThat(differences)
                .containsExactly(
                        new Difference("/d/new", Optional.empty(), Optional.of(file("/d/new", 11))),
                        new Difference("/d/old", Optional.of(file("/d/old", 5)), Optional.of(file("/d/old", 12))),
                        new Difference("/d/s/gone", Optional.of(file("/d/s/gone", 3)), Optional.empty()));
    }

    @Test // W6
    void deliveredChanges_areKnown() {
        known.begin(Optional.of(dir("/d", 2, dir("/d/s", 2, file("/d/s/k", 3)), file("/d/k", 4))));
        learn(Action.SET, file("/d/k", 6));
        learn(Action.CREATE, file("/d/more", 7));
        learn(Action.DELETE, dir("/d/s", 8));

        assertThat(gap(GapReason.HISTORY_CLEARED, 10, dir("/d", 2, file("/d/k", 6), file("/d/more", 7))))
                .isEmpty();
    }

    @Test // W6
    void removedDirectory_keepsSiblingsWithSimilarNames() {
        Node before = file("/d/s.", 4);
        Node after = file("/d/s0", 5);
        known.begin(Optional.of(dir("/d", 2, before, dir("/d/s", 2, file("/d/s/k", 3)), after)));
        learn(Action.DELETE, dir("/d/s", 8));

        assertThat(gap(GapReason.HISTORY_CLEARED, 10, dir("/d", 2)))
                .extracting(Difference::key)
                .containsExactly("/d/s.", "/d/s0");
    }

    @Test // W6
    void removedParentDirectory_removesAllKnownNodes() {
        known.begin(Optional.of(dir("/d", 2, file("/d/k", 4))));
        learn(Action.EXPIRE, dir("/", 8));

        assertThat(gap(GapReason.HISTORY_CLEARED, 10)).isEmpty();
    }

    @Test // W6
    void watchFromThePast_ignoresOlderNodes() {
        learn(Action.SET, file("/d/seen", 6));

        assertThat(gap(GapReason.HISTORY_CLEARED, 10, dir("/d", 2, file("/d/old", 5), file("/d/new", 12))))
                .extracting(Difference::key)
                .containsExactly("/d/new", "/d/seen");
    }

    @Test // W6
    void refresh_isNoDifference() {
        known.begin(Optional.of(file("/d", 4)));
        Node refreshed = new Node("/d", "v4", false, List.of(), 4, 12, Optional.empty(), Optional.empty());

        assertThat(gap(GapReason.HISTORY_CLEARED, 10, refreshed)).isEmpty();
    }

    @Test // W6
    void otherCluster_onlyValuesAreDifferences() {
        known.begin(Optional.of(dir("/d", 2, file("/d/a", 4), file("/d/b", 5))));
        Node same = new Node("/d/a", "v4", false, List.of(), 1, 1, Optional.empty(), Optional.empty());

        assertThat(gap(GapReason.OTHER_CLUSTER, 10, dir("/d", 1, same, file("/d/b", 2), file("/d/c", 3))))
                .extracting(Difference::key)
                .containsExactly("/d/b", "/d/c");
    }

    @Test // W6
    void gap_snapshotIsKnownAfterwards() {
        Node tree = dir("/d", 2, file("/d/new", 12));
        gap(GapReason.HISTORY_CLEARED, 10, tree);

        assertThat(gap(GapReason.HISTORY_CLEARED, 30, tree)).isEmpty();
    }

    @Test // W6
    void deepTree_doesNotOverflowTheStack() {
        Node tree = file("/d/leaf", 3);
        for (int i = 0; i < 100_000; i++) {
            tree = new Node("/d/" + i, "", true, List.of(tree), 2, 2, Optional.empty(), Optional.empty());
        }
        known.begin(Optional.of(tree));

        assertThat(gap(GapReason.HISTORY_CLEARED, 10)).hasSize(100_001);
    }

    private void learn(Action action, Node node) {
        known.learn(new WatchEvent.Change(
                action, node, Optional.empty(), new WatchPosition(ApiVersion.V2, ID, node.modifiedIndex()), A));
    }

    private List<Difference> gap(GapReason reason, long from, Node snapshot) {
        return gap(reason, from, Optional.of(snapshot));
    }

    private List<Difference> gap(GapReason reason, long from) {
        return gap(reason, from, Optional.empty());
    }

    private List<Difference> gap(GapReason reason, long from, Optional<Node> snapshot) {
        WatchEvent.Gap gap = new WatchEvent.Gap(
                from, reason, snapshot, Optional.empty(), new WatchPosition(ApiVersion.V2, ID, from + 10), A);
        return ((WatchEvent.Gap) known.learn(gap)).differences().orElseThrow();
    }
}
