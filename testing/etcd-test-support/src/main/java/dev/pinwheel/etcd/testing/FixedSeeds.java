package dev.pinwheel.etcd.testing;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives jqwik properties a fixed default seed, so that every run generates the same samples. jqwik has no setting for
 * this. The hook is registered as a service, so it applies to every module that depends on this one.
 *
 * <p>Use {@code -Dtest.seed} to choose a different seed, or {@code -Dtest.seed=new} for random seeds.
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
