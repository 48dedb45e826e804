package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.spi.Exchange;

/** A no-op exchange, for a request that a test transport is about to fail. */
public record IdleExchange() implements Exchange {
    @Override
    public void request(long chunks) {}

    @Override
    public void cancel() {}
}
