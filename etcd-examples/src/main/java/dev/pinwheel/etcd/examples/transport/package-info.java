/**
 * An example for transport authors, built on {@code java.net.http}. Don't use it in production: it supports only the v2
 * API, and is not compliant with the transport rules.
 *
 * <p>This module does not declare the factory as a service, so that the other examples do not find it. Declare yours in
 * {@code module-info.java} and in {@code META-INF/services}.
 */
@NullMarked
package dev.pinwheel.etcd.examples.transport;

import org.jspecify.annotations.NullMarked;
