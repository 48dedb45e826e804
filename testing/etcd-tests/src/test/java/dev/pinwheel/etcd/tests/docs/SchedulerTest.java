package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Injection;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the example of the controller guide. */
class SchedulerTest {
    private static final Path SOURCES = Path.of("src/test/java/dev/pinwheel/etcd/tests/docs");

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stopSchedulers() throws InterruptedException {
        threads.shutdownNow();
        assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void guide_showsTheCodeThatRunsHere() throws IOException {
        String sources = Files.readString(SOURCES.resolve("Scheduler.java"))
                + Files.readString(SOURCES.resolve("SchedulerTest.java"));
        String guide = Files.readString(Project.file("docs/programming/controllers.md"));

        assertThat(Pattern.compile("(?s)```java\n(.*?)```").matcher(guide).results())
                .hasSize(2)
                .allSatisfy(block -> assertThat(sources).containsIgnoringWhitespaces(block.group(1)));
    }

    @Test
    void lostResponse_startsTheJobOnce() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
                EtcdClient etcd = connect(cluster)) {
            etcd.kv().put("jobs/broken", "{");
            etcd.kv().put("jobs/a", "{\"team\":\"red\",\"state\":\"WAITING\"}");
            Injection lost =
                    cluster.faults().next(1).matching(Requests.write("jobs/a")).inject(Fault.resetAfterApplying());

            var _ = threads.submit(() -> new Scheduler().run(etcd, "test"));
            await().until(() -> lost.hits() == 1);
            etcd.kv().exactlyOnce().put("jobs/b", "{\"team\":\"blue\",\"state\":\"WAITING\"}");

            await().untilAsserted(() -> assertThat(etcd.kv().scan(Get.prefix("runs/")))
                    .map(KeyValue::value)
                    .containsExactlyInAnyOrder("jobs/a", "jobs/b"));
        }
    }

    @Test
    @Tag("slow")
    void realMembersKilledAndPaused_everyJobStartsOnce() {
        List<String> keys = IntStream.range(0, 60).mapToObj(i -> "jobs/" + i).toList();
        try (RealEtcd cluster = RealEtcd.startVersion(V3Clients.VERSION, 3);
                EtcdClient worker = connect(cluster);
                EtcdClient first = connect(cluster);
                EtcdClient second = connect(cluster)) {
            worker.kv()
                    .exactlyOnce()
                    .putAll(IntStream.range(0, keys.size())
                            .mapToObj(i -> Put.of(keys.get(i), "{\"team\":\"t" + i % 3 + "\",\"state\":\"WAITING\"}"))
                            .toList());
            worker.kv().exactlyOnce().put("jobs/null", "null");
            Future<?> leader = threads.submit(() -> new Scheduler().run(first, "first"));
            finishJobs(worker, 10);
            Future<?> successor = threads.submit(() -> new Scheduler().run(second, "second"));

            cluster.members().get(0).kill();
            finishJobs(worker, 20);
            cluster.members().get(1).pause(); // There is no quorum until the killed member is back.
            cluster.members().get(0).restart();
            finishJobs(worker, 35);
            assertThat(leader.cancel(true))
                    .as("the first scheduler was still running")
                    .isTrue();
            finishJobs(worker, 45);
            cluster.members().get(1).resume();
            finishJobs(worker, keys.size());

            assertThat(successor).isNotDone();
            assertThat(worker.kv().scan(Get.prefix("runs/")))
                    .map(KeyValue::value)
                    .containsExactlyInAnyOrderElementsOf(keys);
        }
    }

    private static EtcdClient connect(EmbeddedEtcd cluster) {
        return V3Clients.builder().endpoints(cluster.endpoints()).build();
    }

    private static EtcdClient connect(RealEtcd cluster) {
        return V3Clients.builder()
                .endpoints(cluster.endpoints())
                .deadline(Duration.ofSeconds(30))
                .build();
    }

    /** Acts as a worker until {@code count} jobs are done, and checks that no team runs two jobs at once. */
    private static void finishJobs(EtcdClient etcd, int count) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    List<KeyValue> jobs =
                            etcd.kv().scan(Get.prefix("jobs/")).stream().toList();
                    List<KeyValue> running = jobs.stream()
                            .filter(job -> job.value().contains("RUNNING"))
                            .toList();
                    assertThat(running).map(KeyValue::value).doesNotHaveDuplicates();
                    running.forEach(job ->
                            etcd.kv().exactlyOnce().put(job.key(), job.value().replace("RUNNING", "DONE")));
                    return jobs.stream()
                                    .filter(job -> job.value().contains("DONE"))
                                    .count()
                            >= count;
                });
    }
}
