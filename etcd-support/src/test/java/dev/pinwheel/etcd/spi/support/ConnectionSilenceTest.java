package dev.pinwheel.etcd.spi.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionSilenceTest {
    private long millis;
    private final ConnectionSilence silence = new ConnectionSilence(() -> millis * 1_000_000);

    /**
     * Each row lists events in order. An HTTP method stands for a request, "input" for incoming data, and a number for
     * a wait in milliseconds.
     */
    @ParameterizedTest
    @CsvSource({
        "9000,                     false",
        "POST 499,                 false",
        "POST 500,                 true",
        "GET 9000,                 false",
        "PUT 400 PUT 100,          true",
        "POST 9000 input 9000,     false",
        "POST 9000 input POST 499, false",
        "POST input DELETE 500,    true"
    })
    void beforeClose_resetsOnlyASilentConnection(String events, boolean resets) throws IOException {
        for (String event : events.split(" ", -1)) {
            switch (event) {
                case "GET", "POST", "PUT", "DELETE" -> silence.onRequest(event);
                case "input" -> silence.onInput();
                default -> millis += Long.parseLong(event);
            }
        }
        try (Socket socket = new Socket()) {
            silence.beforeClose(socket);

            assertThat(socket.getSoLinger()).isEqualTo(resets ? 0 : -1);
        }
    }

    @Test
    void beforeClose_ifTheSocketRejectsTheOption_returnsNormally() throws IOException {
        silence.onRequest("POST");
        millis += 500;
        Socket closed = new Socket();
        closed.close();
        try (Socket unsupported = new Socket() {
            @Override
            public void setSoLinger(boolean on, int seconds) {
                throw new UnsupportedOperationException();
            }
        }) {
            assertThatNoException().isThrownBy(() -> silence.beforeClose(unsupported));
            assertThatNoException().isThrownBy(() -> silence.beforeClose(closed));
        }
    }
}
