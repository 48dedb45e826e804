package dev.pinwheel.etcd.tests.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.recipes.EtcdReadWriteLock;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the read-write lock interoperates with the {@code RWMutex} recipe in etcd's Go client. */
@Tag("real-etcd")
@Tag("slow")
class WithGoTest {
    private static final Path PROGRAM = Path.of("target/rwmutex").toAbsolutePath();

    @AutoClose
    private static RealEtcd cluster;

    @AutoClose
    private final EtcdClient etcd =
            V3Clients.builder().endpoints(cluster.endpoints()).build();

    private Process go;

    @AfterEach
    void stopGo() {
        go.destroyForcibly();
    }

    /** Builds the Go program inside the benchmarks' Go module, which pins the version of etcd's Go client. */
    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    static void build() throws Exception {
        cluster = RealEtcd.startVersion(V3Clients.VERSION, 1);
        String source =
                Path.of("src/test/resources/go/rwmutex.go").toAbsolutePath().toString();
        Process build = new ProcessBuilder(Programs.require("go"), "build", "-o", PROGRAM.toString(), source)
                .directory(Project.module("etcd-benchmarks")
                        .resolve("peers/clientv3")
                        .toFile())
                .redirectErrorStream(true)
                .start();
        String output = build.inputReader().lines().collect(Collectors.joining("\n"));
        assertThat(build.waitFor()).as(output).isZero();
    }

    @ParameterizedTest
    @CsvSource({"read, write", "write, read", "write, write"})
    void java_waitsForGo(String ofGo, String ofJava) throws Exception {
        String name = start("go-" + ofGo + "-" + ofJava);
        assertThat(tell(ofGo).get()).isEqualTo(ofGo);

        CompletableFuture<Lock> java = etcd.async().call(_ -> acquire(name, ofJava));
        assertWaits(name, java);
        tell("release").get();

        assertThat(java.get().isHeld()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"read, write", "write, read", "write, write"})
    void go_waitsForJava(String ofJava, String ofGo) throws Exception {
        String name = start("java-" + ofJava + "-" + ofGo);
        Lock java = acquire(name, ofJava);

        CompletableFuture<String> done = tell(ofGo);
        assertWaits(name, done);
        java.close();

        assertThat(done.get()).isEqualTo(ofGo);
    }

    @Test
    void readers_shareTheLock_inBothOrders() throws Exception {
        String name = start("readers");
        try (Lock first = acquire(name, "read")) {
            assertThat(tell("read").get()).isEqualTo("read");
            assertThat(Recipes.of(etcd).readWriteLock(name).tryAcquireRead(Duration.ZERO))
                    .isPresent();
            assertThat(first.isHeld()).isTrue();
        }
    }

    @ParameterizedTest // L3.9
    @CsvSource({"read", "write"})
    void plainLock_waitsForANestedLockOfGo(String ofGo) throws Exception {
        String outer = "outer-" + ofGo;
        start(outer + "/nested");
        assertThat(tell(ofGo).get()).isEqualTo(ofGo);

        CompletableFuture<Lock> java = etcd.async().locks().acquire(outer);
        assertWaits(outer, java);
        tell("release").get();

        assertThat(java.get().isHeld()).isTrue();
    }

    private void assertWaits(String name, CompletableFuture<?> contender) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> etcd.kv().get(Get.prefix(name + "/")).count() == 2);
        await().during(Duration.ofMillis(300)).until(() -> !contender.isDone());
    }

    private Lock acquire(String name, String side) {
        EtcdReadWriteLock lock = Recipes.of(etcd).readWriteLock(name);
        return side.equals("read") ? lock.acquireRead() : lock.acquireWrite();
    }

    private String start(String name) throws IOException {
        go = new ProcessBuilder(PROGRAM.toString(), cluster.endpoints()[0], name)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return name;
    }

    private CompletableFuture<String> tell(String command) throws IOException {
        go.outputWriter().append(command).append('\n').flush();
        return etcd.async().call(_ -> go.inputReader().lines().findFirst().orElseThrow());
    }
}
