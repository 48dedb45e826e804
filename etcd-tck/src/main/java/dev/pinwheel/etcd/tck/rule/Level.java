package dev.pinwheel.etcd.tck.rule;

/** How important a rule is. */
public enum Level {
    /** A transport that breaks or skips the rule is not compliant. */
    REQUIRED,
    /** A transport should follow the rule. The verdict lists it if not. */
    RECOMMENDED,
    /** A transport may ignore the rule. The verdict lists it if it is broken. */
    OPTIONAL
}
