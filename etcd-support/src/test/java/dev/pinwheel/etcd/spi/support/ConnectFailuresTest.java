package dev.pinwheel.etcd.spi.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectFailuresTest {
    private final IOException reset = new SocketException("Connection reset");
    private final List<IOException> byProgress = List.of(
            new BindException("Cannot assign requested address"),
            new ConnectException("Connection refused"),
            new SocketTimeoutException("Connect timed out"),
            reset);

    @Test
    void add_inEitherOrder_choosesTheAttemptThatGotFurthest() {
        for (int i = 0; i < byProgress.size(); i++) {
            IOException further = byProgress.get(i);
            for (IOException other : byProgress.subList(0, i)) {
                assertThat(chosenOf(further, other)).isSameAs(further);
                assertThat(chosenOf(other, further)).isSameAs(further);
            }
        }
    }

    @Test
    void add_withEqualProgress_choosesTheFirst() {
        IOException first = new ConnectException("first");

        assertThat(chosenOf(first, new ConnectException("second"))).isSameAs(first);
    }

    private IOException chosenOf(IOException first, IOException second) {
        ConnectFailures<IOException> failures = new ConnectFailures<>();
        failures.add(first, first.equals(reset));
        return failures.add(second, second.equals(reset));
    }
}
