/**
 * A reference transport that uses plain JDK sockets and follows every rule. Tests inject flaws into it to prove that
 * the TCK catches broken transports.
 */
@NullMarked
package dev.pinwheel.etcd.tck.reference;

import org.jspecify.annotations.NullMarked;
