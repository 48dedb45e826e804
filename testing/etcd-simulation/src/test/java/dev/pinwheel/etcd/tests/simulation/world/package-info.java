/**
 * Runs real clients against a simulated network and cluster, in virtual time. Start with {@code World}.
 *
 * <p>Only one thread runs at a time, so nothing here needs a lock. A request goes from {@code SimulatedExchange}
 * through {@code Relay}, which applies any {@code RequestFault}, to a {@code ServerCall} on a {@code Member}.
 */
package dev.pinwheel.etcd.tests.simulation.world;
