/**
 * Tests with fixed scenarios. Some reproduce interleavings that a search rarely reaches. Others falsify a journal to
 * verify that the checker reports the violation.
 */
package dev.pinwheel.etcd.tests.simulation.scripted;
