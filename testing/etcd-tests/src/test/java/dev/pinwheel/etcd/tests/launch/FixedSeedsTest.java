package dev.pinwheel.etcd.tests.launch;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** The seeds of the project's own properties. */
class FixedSeedsTest {
    @Property(tries = 2)
    @AddLifecycleHook(SeedCheck.class)
    void propertyWithoutSeed_getsTheSeedOfTheRun(@ForAll long unused) {}

    /** Checks the seed that jqwik has used, which the property itself cannot see. */
    static final class SeedCheck implements AroundPropertyHook {
        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property)
                throws Throwable {
            PropertyExecutionResult result = property.execute();
            String wanted = System.getProperty("test.seed", "1");
            if (wanted.equals("new")) {
                assertThat(result.seed().orElseThrow()).isNotEqualTo("1");
            } else {
                assertThat(result.seed()).hasValue(wanted);
            }
            return result;
        }
    }
}
