package dev.pinwheel.etcd.testing;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives a fixed seed to each property that has none, so that all runs play the same samples. jqwik has no setting for
 * that, and finds this class as a service in each module that depends on this one.
 *
 * <p>The system property {@code test.seed} sets another seed. With the value {@code new}, jqwik draws the seeds.
 */
public final class FixedSeeds implements AroundPropertyHook {
    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property)
            throws Throwable {
        String seed = System.getProperty("test.seed", "1");
        if (!seed.equals("new") && context.attributes().seed().isEmpty()) {
            context.attributes().setSeed(seed);
        }
        return property.execute();
    }
}
