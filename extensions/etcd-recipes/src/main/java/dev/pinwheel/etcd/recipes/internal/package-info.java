/**
 * The implementation of the recipes. {@code ReadWriteRules}, {@code SemaphoreRules} and {@code ShardPlan} decide, and
 * have the stored format. The client runs the rules, and {@code Membership} follows the plan. All time, waiting,
 * threads and random numbers come from the client.
 */
@NullMarked
package dev.pinwheel.etcd.recipes.internal;

import org.jspecify.annotations.NullMarked;
