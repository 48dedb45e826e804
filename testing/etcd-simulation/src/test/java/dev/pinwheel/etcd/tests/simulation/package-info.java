/**
 * A deterministic simulation that runs real v3 clients under faults and checks their guarantees.
 *
 * <p>{@code search} generates scripts of workloads and faults. {@code run} executes them in a simulated {@code world}
 * and records a {@code history}, which {@code check} then verifies. See {@code docs/internals/testing.md}.
 */
package dev.pinwheel.etcd.tests.simulation;
