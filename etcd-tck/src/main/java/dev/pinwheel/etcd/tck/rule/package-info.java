/** The contract's transport rules, and the annotation that links tests to them. */
@NullMarked
package dev.pinwheel.etcd.tck.rule;

import org.jspecify.annotations.NullMarked;
