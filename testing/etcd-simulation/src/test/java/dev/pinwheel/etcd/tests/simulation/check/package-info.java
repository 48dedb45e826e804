/**
 * Checks a finished run against the client's guarantees. Start with {@code Checker}.
 *
 * <p>It runs every class whose name ends in {@code Rules}, so helpers must not use that suffix. {@code Allowance} lists
 * the apparent violations that it accepts.
 */
package dev.pinwheel.etcd.tests.simulation.check;
