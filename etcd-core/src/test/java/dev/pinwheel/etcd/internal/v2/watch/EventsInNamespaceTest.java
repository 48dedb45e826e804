package dev.pinwheel.etcd.internal.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.v2.nodes.KeySpace;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EventsInNamespaceTest {
    @Test
    void snapshotOfATree_keepsItsShapeWithoutTheNamespace() {
        WatchEvent shown = new EventsInNamespace(KeySpace.ALL.below("/app")).show(gap("/app"));

        assertThat(shown).isEqualTo(gap(""));
    }

    private static WatchEvent gap(String namespace) {
        Node tree = dir(
                namespace + "/t",
                dir(
                        namespace + "/t/a",
                        dir(namespace + "/t/a/1"),
                        dir(namespace + "/t/a/2", dir(namespace + "/t/a/2/x"))),
                dir(namespace + "/t/b"),
                dir(namespace + "/t/c", dir(namespace + "/t/c/1")));
        WatchPosition position = new WatchPosition(WatchPosition.ApiVersion.V2, "", 9);
        return new WatchEvent.Gap(
                5,
                GapReason.HISTORY_CLEARED,
                Optional.of(tree),
                Optional.empty(),
                position,
                URI.create("http://a:2379"));
    }

    private static Node dir(String key, Node... children) {
        return new Node(key, "", true, List.of(children), 1, 1, Optional.empty(), Optional.empty());
    }
}
