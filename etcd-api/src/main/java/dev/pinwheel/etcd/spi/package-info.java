/**
 * The interface between the client and an HTTP stack. Only transport authors need it.
 *
 * <p>A {@link dev.pinwheel.etcd.spi.Transport} sends one request and signals its response to a
 * {@link dev.pinwheel.etcd.spi.ResponseListener}. It does not retry, follow redirects or choose an endpoint.
 * {@link dev.pinwheel.etcd.spi.support.SerialExchange} does most of the work for an adapter.
 */
@NullMarked
package dev.pinwheel.etcd.spi;

import org.jspecify.annotations.NullMarked;
