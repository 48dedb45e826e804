package dev.pinwheel.etcd.testing;

import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Lowers the tries of each property whose class has the tag {@link Sampled#TAG}. jqwik finds it as a service. */
public final class SampledTries implements AroundPropertyHook {
    private static final int DEFAULT_TRIES = 1000; // As in jqwik.

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    /** Runs before the hook of the certification suite, so that {@code etcd.tck.tries} is obeyed. */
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
