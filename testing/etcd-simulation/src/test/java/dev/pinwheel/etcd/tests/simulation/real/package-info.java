/** Plays the scripts of the simulation on real etcd, on real sockets and in real time, for the same judge. */
package dev.pinwheel.etcd.tests.simulation.real;
