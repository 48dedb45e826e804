package dev.pinwheel.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.TransportConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransportOptionsTest {
    @Test
    void severalCalls_applyInOrder() {
        Duration first = Duration.ofSeconds(11);
        Duration second = Duration.ofSeconds(12);
        List<TransportConfig> seen = new ArrayList<>();

        ScriptedClients.clientOf(new ScriptedTransport(), "a")
                .transportOptions(
                        options -> options.connectionIdleTimeout(first).connectTimeout(first))
                .transportOptions(options -> options.connectTimeout(second))
                .transportOptions(options -> seen.add(options.build()))
                .build()
                .close();

        assertThat(seen).extracting(TransportConfig::connectionIdleTimeout).containsExactly(first);
        assertThat(seen).extracting(TransportConfig::connectTimeout).containsExactly(second);
    }
}
