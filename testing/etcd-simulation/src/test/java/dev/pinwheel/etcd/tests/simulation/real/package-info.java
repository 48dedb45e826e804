/**
 * Runs the simulation's scripts against real etcd, in real time, and applies the same checker. Start with
 * {@code RealTestBed}.
 */
package dev.pinwheel.etcd.tests.simulation.real;
