package dev.pinwheel.etcd.tck.rule;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the rules that a test certifies. If the test fails, these rules are broken, unless it throws a
 * {@link BrokenRuleError}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Certifies {

    Rule[] value();

    /** What to check if the test fails, in place of the hints of its rules. */
    String hint() default "";

    /** The hint to show instead if an exchange failed unexpectedly. */
    String failureHint() default "";
}
