package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.spi.TransportConfig;
import java.time.Duration;

/** Transport options that must not change how a sample's exchanges end. */
record Options(int bodyLimit, Duration connectTimeout, Duration connectionIdleTimeout) {

    TransportConfig.Builder configure(TransportConfig.Builder options) {
        return options.bodyLimit(bodyLimit).connectTimeout(connectTimeout).connectionIdleTimeout(connectionIdleTimeout);
    }

    /** Returns the most chunks to request at a time. Unlimited demand is only for responses within the body limit. */
    long maxDemand(ExchangeScript script) {
        return script.length() < bodyLimit ? Long.MAX_VALUE : Integer.MAX_VALUE;
    }
}
