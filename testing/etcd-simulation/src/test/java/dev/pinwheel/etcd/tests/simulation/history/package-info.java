/**
 * The record of a run. {@code Journal} holds what the applications observed and which faults affected them.
 * {@code StoreHistory} holds what etcd committed.
 *
 * <p>Workloads and rules share data through this package, so they don't depend on each other.
 */
package dev.pinwheel.etcd.tests.simulation.history;
