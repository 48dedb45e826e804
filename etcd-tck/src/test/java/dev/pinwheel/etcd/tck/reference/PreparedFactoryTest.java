package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.FailoverTck;
import dev.pinwheel.etcd.tck.certification.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AfterProperty;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.BeforeProperty;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** Tests that a {@code FailoverTck} subclass can create its factory in a jqwik lifecycle method. */
class PreparedFactoryTest {
    private static final Path REPORTS = Path.of("target", "etcd-tck", "prepared");

    @Test
    @Tag("slow")
    void factoryFromBeforeProperty_isTestedAndReported() throws IOException {
        runV3(WithGrpc.class).assertStatistics(tests -> tests.succeeded(1).failed(0));

        assertThat(Files.readString(REPORTS.resolve("prepared.md"))).contains("v3 API | passed 1 sample |");
    }

    @Test
    void factoryFromBeforePropertyWithoutGrpc_skipsV3() {
        runV3(WithoutGrpc.class).assertStatistics(tests -> tests.aborted(1).failed(0));
    }

    private static Events runV3(Class<? extends FailoverTck> suite) {
        return EngineTestKit.engine("jqwik")
                .configurationParameter("jqwik.database", "")
                .selectors(selectClass(suite))
                .filters(TagFilter.excludeTags(RealTime.TAG))
                .execute()
                .testEvents();
    }

    private record Declaring(Set<Capability> capabilities) implements TransportFactory {
        @Override
        public String name() {
            return "prepared";
        }

        @Override
        public Transport create(TransportConfig config) {
            return new ReferenceTransportFactory(Flaws.none()).create(config);
        }
    }

    @AddLifecycleHook(value = OneSample.class, propagateTo = PropagationMode.DIRECT_DESCENDANTS)
    static class WithGrpc extends FailoverTck {
        private Optional<TransportFactory> prepared = Optional.empty();

        Set<Capability> capabilities() {
            return Set.of(Capability.GRPC);
        }

        @BeforeProperty
        void prepare() {
            prepared = Optional.of(new Declaring(capabilities()));
        }

        @AfterProperty
        void release() {
            prepared = Optional.empty();
        }

        @Override
        protected TransportFactory factory() {
            return prepared.orElseThrow();
        }

        @Override
        protected Path reports() {
            return REPORTS;
        }
    }

    static class WithoutGrpc extends WithGrpc {
        @Override
        Set<Capability> capabilities() {
            return Set.of();
        }
    }

    static final class OneSample implements AroundPropertyHook {
        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property)
                throws Throwable {
            context.attributes().setTries(1);
            return property.execute();
        }
    }
}
