/**
 * Generates scripts and searches them for violations.
 *
 * <p>{@code RandomScripts} builds a script from a seed, and {@code Sweep} injects faults at successive requests of one
 * workload. {@code Search} minimizes and reports failures. {@code bin/simulate} runs {@code TimedSearch}.
 */
package dev.pinwheel.etcd.tests.simulation.search;
