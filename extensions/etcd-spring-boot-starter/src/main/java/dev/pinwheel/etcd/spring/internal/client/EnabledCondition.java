package dev.pinwheel.etcd.spring.internal.client;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Reads {@code pinwheel.etcd.enabled}. Unlike Boot's conditions, it fails on a value that is not a boolean. */
public final class EnabledCondition extends SpringBootCondition {
    private static final String PROPERTY = EtcdProperties.PREFIX + ".enabled";

    public static boolean isEnabled(Environment environment) {
        return Binder.get(environment).bind(PROPERTY, Boolean.class).orElse(true);
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        boolean isEnabled = isEnabled(context.getEnvironment());
        return new ConditionOutcome(isEnabled, PROPERTY + " is " + isEnabled);
    }
}
