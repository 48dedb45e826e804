package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.FailoverTck;
import dev.pinwheel.etcd.tck.certification.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.testkit.engine.EngineTestKit;

/**
 * Checks that the TCK's random v3 failover test fails on flawed transports. With {@code -Detcd.tck.shrink=true}, jqwik
 * also looks for the smallest failing sample, which takes minutes.
 */
@Tag("slow")
class FlawedFailoverTest {
    private static final Path REPORTS = Path.of("target", "etcd-tck", "flaws");
    private static final ThreadLocal<FailoverFlawFactory> FACTORY = new ThreadLocal<>();

    @ParameterizedTest
    @EnumSource
    void flawedTransport_failsTheV3Property(FailoverFlaw flaw) throws IOException {
        List<Throwable> failures;
        try (FailoverFlawFactory factory = new FailoverFlawFactory(flaw)) {
            FACTORY.set(factory);
            failures = EngineTestKit.engine("jqwik")
                    .configurationParameter("jqwik.database", "")
                    .selectors(selectClass(Suite.class))
                    .filters(TagFilter.excludeTags(RealTime.TAG))
                    .execute()
                    .testEvents()
                    .failed()
                    .map(event -> event.getRequiredPayload(TestExecutionResult.class)
                            .getThrowable()
                            .orElseThrow())
                    .toList();
        } finally {
            FACTORY.remove();
        }

        assertThat(failures).hasSize(1);
        assertThat(failures.get(0))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("over HTTP/2, ")
                .hasMessageFindingMatch(flaw.symptom);
        assertThat(Files.readString(REPORTS.resolve(flaw + ".md")))
                .contains("not compliant: fails failover with the v3 API");
    }

    @AddLifecycleHook(value = UntilItFails.class, propagateTo = PropagationMode.DIRECT_DESCENDANTS)
    static class Suite extends FailoverTck {
        @Override
        protected TransportFactory factory() {
            return FACTORY.get();
        }

        @Override
        protected double timeFactor() {
            return 0.9; // A factor below 1 makes tests give up much sooner on events that never come.
        }

        @Override
        protected Path reports() {
            return REPORTS;
        }
    }

    /** Runs more samples than usual, so that the flaw is not missed by chance. */
    static final class UntilItFails implements AroundPropertyHook {
        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property)
                throws Throwable {
            context.attributes().setTries(200);
            context.attributes()
                    .setShrinking(Boolean.getBoolean("etcd.tck.shrink") ? ShrinkingMode.FULL : ShrinkingMode.OFF);
            return property.execute();
        }
    }
}
