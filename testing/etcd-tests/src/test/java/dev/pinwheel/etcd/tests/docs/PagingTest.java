package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Get.SortKey;
import dev.pinwheel.etcd.v3.kv.Get.SortOrder;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the backward paging example in the Javadoc of {@link Get}. */
class PagingTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 50, 51, 130})
    @Tag("slow")
    void pagesBackwards_haveEachKeyOnce(int count) {
        List<String> descending =
                IntStream.range(0, count).mapToObj(i -> "log/" + (999 - i)).toList();
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = Timeouts.steady(V3Clients.builder())
                        .endpoints(cluster.endpoints())
                        .build()) {
            List.of("log", "log0").forEach(neighbour -> etcd.kv().put(neighbour, "1"));
            etcd.kv().putAll(descending.stream().map(key -> Put.of(key, "1")).toList());

            assertThat(readBackwards(etcd)).isEqualTo(descending);
        }
    }

    @Test
    void javadoc_hasTheLoopOfThisTest() throws IOException {
        String test = Files.readString(Path.of("src/test/java/dev/pinwheel/etcd/tests/docs/PagingTest.java"));
        String javadoc =
                Files.readString(Project.module("etcd-api").resolve("src/main/java/dev/pinwheel/etcd/v3/kv/Get.java"));
        String loop = test.substring(test.lastIndexOf("KeyRange range ="), test.lastIndexOf("return log;"));

        assertThat(javadoc.replace("\n *", "")).containsIgnoringWhitespaces(loop);
    }

    private static List<String> readBackwards(EtcdClient etcd) {
        List<String> log = new ArrayList<>();
        KeyRange range = KeyRange.prefix("log/");
        while (true) {
            Get.Result page = etcd.kv()
                    .get(Get.range(range)
                            .sortBy(SortKey.KEY, SortOrder.DESCENDING)
                            .limit(50));
            page.entries().forEach(entry -> log.add(entry.key()));
            if (!page.hasMore()) {
                break;
            }
            KeyValue last = page.entries().getLast();
            range = new KeyRange(range.start(), last.keyBytes());
        }
        return log;
    }
}
