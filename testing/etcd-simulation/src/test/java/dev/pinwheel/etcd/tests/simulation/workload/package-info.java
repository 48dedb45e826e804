/**
 * The patterns of API use that scripts can start.
 *
 * <p>Every class whose name ends in {@code Workloads} is found by reflection. Seeds index into the resulting list, so
 * adding or reordering workloads changes what a seed runs.
 */
package dev.pinwheel.etcd.tests.simulation.workload;
