/**
 * Executes a {@code Script} of workloads and faults on a {@code TestBed}. Start with {@code Run}.
 *
 * <p>Each workload makes its calls through an {@code Actor}, which records them in the journal.
 */
package dev.pinwheel.etcd.tests.simulation.run;
