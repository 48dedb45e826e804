/**
 * The implementation of the recipes. {@code ReadWriteRules}, {@code SemaphoreRules} and {@code ShardPlan} make the
 * decisions, without I/O. The rules and {@code ShardKeys} define the stored format. The client runs the rules, and
 * {@code Membership} follows the plan. All clocks, waits, threads and random numbers come from the client.
 */
@NullMarked
package dev.pinwheel.etcd.recipes.internal;

import org.jspecify.annotations.NullMarked;
