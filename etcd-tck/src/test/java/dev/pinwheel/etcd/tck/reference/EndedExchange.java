package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.Exchange;

/** An exchange that has already ended. */
record EndedExchange() implements Exchange {
    @Override
    public void request(long chunks) {
        // There is nothing to deliver.
    }

    @Override
    public void cancel() {
        // There is nothing to cancel.
    }
}
