package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Runs the examples from docs/programming/recipes.md, and checks that they match the guide exactly. */
class GuideTest extends WithCluster {
    private static final Pattern PROGRAM = Pattern.compile("(?s)// recipes\\.md begins\n(.*?)\n *// recipes\\.md ends");

    @Test
    void guide_hasThesePrograms() throws IOException {
        String source = Files.readString(Path.of("src/test/java/dev/pinwheel/etcd/recipes/GuideTest.java"));
        String guide = Files.readString(Project.file("docs/programming/recipes.md"));

        assertThat(Pattern.compile("(?s)```java\n(.*?)\n```")
                        .matcher(guide)
                        .results()
                        .map(block -> block.group(1)))
                .hasSize(5)
                .containsExactlyInAnyOrderElementsOf(PROGRAM.matcher(source)
                        .results()
                        .map(program -> program.group(1).stripIndent())
                        .toList());
    }

    @Test
    void reentrantLock() {
        // recipes.md begins
        EtcdReentrantLock lock = Recipes.of(etcd).reentrantLock("account-locks/ann");
        lock.lock();
        try {
            etcd.kv().guardedBy(lock.held()).put("accounts/ann", "closed");
        } finally {
            lock.unlock();
        }
        // recipes.md ends

        assertThat(entries("account")).extracting(KeyValue::value).containsExactly("closed");
    }

    @Test
    void readWriteLock() {
        // recipes.md begins
        EtcdReadWriteLock index = Recipes.of(etcd).readWriteLock("index-lock");
        try (Lock alone = index.acquireWrite()) {
            etcd.kv().guardedBy(alone).put("index/current", "index-" + alone.fencingToken());
        }
        // recipes.md ends

        assertThat(entries("index")).extracting(KeyValue::value).containsExactly("index-2");
    }

    @Test
    void semaphore() {
        // recipes.md begins
        EtcdSemaphore exports = Recipes.of(etcd).semaphore("exports", 3);
        try (Permit permit = exports.tryAcquire(Duration.ofSeconds(2)).orElseThrow()) {
            etcd.kv().guardedBy(permit).put("exporters/" + permit.number(), "orders.csv");
        }
        // recipes.md ends

        assertThat(entries("export")).extracting(KeyValue::value).containsExactly("orders.csv");
    }

    @Test
    void shards() {
        etcd.kv().put("tasks/3/early", "a");
        // recipes.md begins
        Worker worker = Recipes.of(etcd).shards("task-workers", 16, shard -> {
            Kv kv = etcd.kv().guardedBy(shard);
            Get tasks = Get.prefix("tasks/" + shard.number() + "/").limit(100);
            while (!Thread.interrupted()) {
                for (KeyValue task : kv.get(tasks).entries()) {
                    Put result = Put.of("results/" + task.key(), "done: " + task.value());
                    Txn complete = Txn.when(Condition.unchanged(task)).then(Delete.key(task.key()), result);
                    System.out.println(task.key() + (kv.commit(complete).succeeded() ? " is done" : " has changed"));
                }
                Thread.sleep(1000);
            }
        });
        // recipes.md ends
        etcd.kv().put("tasks/15/late", "b");
        awaitKeys("tasks/", 0);
        worker.close();

        assertThat(entries("results/")).extracting(KeyValue::value).containsExactly("done: b", "done: a");
    }

    @Test
    void sequence() {
        // recipes.md begins
        Sequence numbers = Recipes.of(etcd).sequence("order-numbers", 1000);
        etcd.kv().put("orders/" + numbers.next(), "two coffees");
        // recipes.md ends

        assertThat(entries("orders/")).extracting(KeyValue::key).containsExactly("orders/1");
    }
}
