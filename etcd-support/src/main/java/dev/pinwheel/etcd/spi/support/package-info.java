/**
 * Helpers for adapters, the classes that connect an HTTP stack to the client. Only transport authors need them.
 *
 * <p>{@link dev.pinwheel.etcd.spi.support.SerialExchange} does most of the work of an exchange.
 */
@NullMarked
package dev.pinwheel.etcd.spi.support;

import org.jspecify.annotations.NullMarked;
