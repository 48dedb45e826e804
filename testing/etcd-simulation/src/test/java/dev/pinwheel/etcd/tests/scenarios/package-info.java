/**
 * Tests that run real v3 clients through specific faults in the simulation's {@code World}, in virtual time. They make
 * their own assertions, often about exact timing, instead of using the checker.
 *
 * <p>This package holds the shared fixtures. The tests are in subpackages, grouped by feature.
 */
package dev.pinwheel.etcd.tests.scenarios;
