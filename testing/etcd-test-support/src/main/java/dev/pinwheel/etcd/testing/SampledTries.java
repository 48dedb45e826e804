package dev.pinwheel.etcd.testing;

import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Reduces the number of tries for jqwik properties in classes tagged {@link Sampled#TAG}. jqwik loads this hook as a
 * service.
 */
public final class SampledTries implements AroundPropertyHook {
    private static final int DEFAULT_TRIES = 1000; // Matches jqwik's own default.

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    /** Runs this hook before the TCK's hook, so that {@code -Detcd.tck.tries} takes precedence. */
    @Override
    public int aroundPropertyProximity() {
        return -1;
    }

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property)
            throws Throwable {
        for (Tag tag : context.containerClass().getAnnotationsByType(Tag.class)) {
            if (tag.value().equals(Sampled.TAG)) {
                int tries = context.attributes().tries().orElse(DEFAULT_TRIES);
                context.attributes().setTries(Sampled.count(tries));
            }
        }
        return property.execute();
    }
}
