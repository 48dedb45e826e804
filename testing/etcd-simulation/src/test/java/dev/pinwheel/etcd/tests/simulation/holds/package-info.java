/**
 * Runs all recipes under sustained faults, both in the simulation and in real processes. {@code Ledger} uses guarded
 * writes to detect overlapping holders.
 */
package dev.pinwheel.etcd.tests.simulation.holds;
