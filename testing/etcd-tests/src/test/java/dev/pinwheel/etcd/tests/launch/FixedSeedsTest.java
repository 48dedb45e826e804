package dev.pinwheel.etcd.tests.launch;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Checks that jqwik properties use the seed configured for the build. */
class FixedSeedsTest {
    @Property(tries = 2)
    @AddLifecycleHook(SeedCheck.class)
    void propertyWithoutSeed_getsTheSeedOfTheRun(@ForAll long unused) {}

    /** Checks the seed from a hook, because a property cannot read its own seed. */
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
