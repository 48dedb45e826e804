package dev.pinwheel.etcd.embedded.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.fault.Fault;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URL;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;

final class EmbeddedEtcdExtensionTest {

    @Test
    void staticField_sharesOneCluster() {
        run(OneForAll.class, 2);

        assertThat(OneForAll.SEEN).hasSize(2);
        assertThat(OneForAll.SEEN.get(0)).isEqualTo(OneForAll.SEEN.get(1));
        assertThat(OneForAll.SEEN).allMatch(member -> isClosed(member));
    }

    @Test
    void instanceField_startsOneClusterPerTest() {
        run(OneForEach.class, 2);

        assertThat(OneForEach.SEEN).hasSize(2);
        assertThat(OneForEach.SEEN).allMatch(member -> isClosed(member));
    }

    @Test
    void staticField_clearsFaultsAndJournalBeforeEachTest() {
        run(Untidy.class, 2);
    }

    @Test
    void nestedClasses_haveOwnClustersAndRestoreTheOuterOne() {
        run(Grouped.class, 2);

        assertThat(Grouped.SEEN).hasSize(3).doesNotHaveDuplicates().allMatch(member -> isClosed(member));
        assertThatThrownBy(Grouped.ETCD::cluster).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void extendWith_injectsClusterAsParameter() {
        run(ByAnnotation.class, 1);
    }

    @Test
    void nestedClassesInParallel_getTheirOwnClusters() {
        run(InParallel.class, 2);

        assertThat(InParallel.SEEN).hasSize(2).doesNotHaveDuplicates();
    }

    /**
     * Method signatures must avoid types that older JUnit versions lack, or reflection on the whole extension class
     * fails on those versions.
     */
    @Test
    void signatures_doNotRequireJUnit512() {
        assertThat(EmbeddedEtcdExtension.class.getDeclaredMethods())
                .noneMatch(method -> method.toString().contains("TestInstantiationAwareExtension"));
    }

    @Test
    void outsideATest_clusterFails() {
        assertThatThrownBy(() -> new EmbeddedEtcdExtension().cluster())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("@RegisterExtension");
    }

    private static void run(Class<?> tests, int count) {
        EngineExecutionResults results = EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(tests))
                .configurationParameter("junit.jupiter.conditions.deactivate", "*")
                // Only classes with @Execution(CONCURRENT) run in parallel.
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "4")
                .configurationParameter(
                        "junit.jupiter.extensions.testinstantiation.extensioncontextscope.default",
                        tests == InParallel.class ? "test_method" : "default")
                .execute();
        results.containerEvents().assertStatistics(stats -> stats.failed(0));
        results.testEvents().assertStatistics(stats -> stats.started(count).succeeded(count));
    }

    /** Checks the member's state instead of probing its port, which another cluster or process may have reused. */
    private static boolean isClosed(EmbeddedMember member) {
        return member.toString().endsWith("(closed)");
    }

    @Tag("run-by-another-test")
    static final class OneForAll {
        private static final List<EmbeddedMember> SEEN = new CopyOnWriteArrayList<>();

        @RegisterExtension
        private static final EmbeddedEtcdExtension ETCD =
                EmbeddedEtcdExtension.of(EmbeddedEtcd.builder().members(2));

        @Test
        void one() {
            SEEN.add(ETCD.cluster().members().get(0));
        }

        @Test
        void other(EmbeddedEtcd cluster) {
            assertThat(cluster).isSameAs(ETCD.cluster());
            assertThat(cluster.members()).hasSize(2);
            SEEN.add(cluster.members().get(0));
        }
    }

    @Tag("run-by-another-test")
    static final class Untidy {
        @RegisterExtension
        private static final EmbeddedEtcdExtension ETCD = EmbeddedEtcdExtension.withMembers(1);

        @Test
        void one(EmbeddedEtcd cluster) throws IOException {
            leaveFaultAndEntry(cluster);
        }

        @Test
        void other(EmbeddedEtcd cluster) throws IOException {
            leaveFaultAndEntry(cluster);
        }

        private static void leaveFaultAndEntry(EmbeddedEtcd cluster) throws IOException {
            URL version = cluster.endpoints().get(0).resolve("/version").toURL();
            assertThat(cluster.journal().entries()).isEmpty();
            assertThat(((HttpURLConnection) version.openConnection()).getResponseCode())
                    .isEqualTo(200);
            cluster.faults().always().inject(Fault.answer(418, ""));
        }
    }

    @Tag("run-by-another-test")
    static final class OneForEach {
        private static final List<EmbeddedMember> SEEN = new CopyOnWriteArrayList<>();

        @RegisterExtension
        private final EmbeddedEtcdExtension etcd = EmbeddedEtcdExtension.withMembers(1);

        @Test
        void one(EmbeddedEtcd cluster) {
            SEEN.forEach(member -> assertThat(isClosed(member)).isTrue());
            SEEN.add(cluster.members().get(0));
        }

        @Test
        void other() {
            SEEN.forEach(member -> assertThat(isClosed(member)).isTrue());
            SEEN.add(etcd.cluster().members().get(0));
        }
    }

    @Tag("run-by-another-test")
    static final class Grouped {
        private static final List<EmbeddedMember> SEEN = new CopyOnWriteArrayList<>();

        @RegisterExtension
        private static final EmbeddedEtcdExtension ETCD = EmbeddedEtcdExtension.withMembers(1);

        @BeforeAll
        static void noteOuterCluster(EmbeddedEtcd cluster) {
            SEEN.add(cluster.members().get(0));
        }

        @BeforeEach
        void noteNestedCluster(EmbeddedEtcd cluster) {
            SEEN.add(cluster.members().get(0));
        }

        @AfterAll
        static void findOuterCluster() {
            EmbeddedMember member = ETCD.cluster().members().get(0);
            assertThat(member).isEqualTo(SEEN.get(0));
            assertThat(isClosed(member)).isFalse();
        }

        @Nested
        final class One {
            @Test
            void one(EmbeddedEtcd cluster) {
                assertThat(SEEN).endsWith(cluster.members().get(0));
            }
        }

        @Nested
        final class Other {
            @Test
            void other() {
                assertThat(SEEN).endsWith(ETCD.cluster().members().get(0));
            }
        }
    }

    @Tag("run-by-another-test")
    @ExtendWith(EmbeddedEtcdExtension.class)
    @Execution(ExecutionMode.CONCURRENT)
    static final class InParallel {
        private static final List<EmbeddedEtcd> SEEN = new CopyOnWriteArrayList<>();
        private static final CyclicBarrier BOTH = new CyclicBarrier(2);

        private final EmbeddedEtcd injected;

        InParallel(EmbeddedEtcd injected) {
            this.injected = injected;
        }

        abstract class Checks {
            @BeforeAll
            @AfterAll
            static void awaitOtherClass() throws Exception {
                BOTH.await(1, TimeUnit.MINUTES);
            }

            @Test
            void one(EmbeddedEtcd cluster) {
                assertThat(injected).isSameAs(cluster);
                SEEN.add(cluster);
            }
        }

        @Nested
        final class One extends Checks {}

        @Nested
        final class Other extends Checks {}
    }

    @Tag("run-by-another-test")
    @ExtendWith(EmbeddedEtcdExtension.class)
    static final class ByAnnotation {
        @Test
        void one(EmbeddedEtcd cluster) {
            assertThat(cluster.members()).hasSize(1);
        }
    }
}
