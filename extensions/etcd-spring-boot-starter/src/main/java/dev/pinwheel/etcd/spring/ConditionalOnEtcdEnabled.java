package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.spring.internal.client.EnabledCondition;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/**
 * Skips a configuration class or bean if {@code pinwheel.etcd.enabled} is false. The starter's own configurations use
 * the same condition.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Conditional(EnabledCondition.class)
public @interface ConditionalOnEtcdEnabled {}
