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
    private static final IOException RESET = new SocketException("Connection reset");
    private static final List<IOException> BY_PROGRESS = List.of(
            new BindException("Cannot assign requested address"),
            new ConnectException("Connection refused"),
            new SocketTimeoutException("Connect timed out"),
            RESET);

    @Test
    void add_inEitherOrder_choosesTheAttemptThatGotFurthest() {
        for (int i = 0; i < BY_PROGRESS.size(); i++) {
            IOException further = BY_PROGRESS.get(i);
            for (IOException other : BY_PROGRESS.subList(0, i)) {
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

    private static IOException chosenOf(IOException first, IOException second) {
        ConnectFailures<IOException> failures = new ConnectFailures<>();
        failures.add(first, first.equals(RESET));
        return failures.add(second, second.equals(RESET));
    }
}
