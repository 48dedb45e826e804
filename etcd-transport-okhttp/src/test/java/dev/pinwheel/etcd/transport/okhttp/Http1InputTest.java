package dev.pinwheel.etcd.transport.okhttp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the end of a response is detected no matter how its bytes are split across reads (T4.5). */
class Http1InputTest {
    private static final int BUFFER = 8_192;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
                "HTTP/1.1 200 OK\r\ncontent-length:0\r\n\r\n",
                "HTTP/1.1 200 OK\nContent-Length: 2\n\n\n\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: Chunked\r\n\r\n1\r\nx\r\nA;b=c\r\n0123456789\r\n0\r\n\r\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nContent-Length: 9\r\n\r\n0\r\nTrailer: x\r\n\r\n",
                "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx",
                "HTTP/1.1 204 No Content\r\n\r\n",
                "HTTP/1.1 304 Not Modified\r\nETag: x\r\n\r\n",
            })
    void isReusable_onlyAtTheEndOfTheResponse(String response) throws IOException {
        for (int cut = 0; cut <= response.length(); cut++) {
            assertThat(isReusableAfter("GET", response.substring(0, cut), response.substring(cut)))
                    .as("in two pieces, cut at %s", cut)
                    .isTrue();
            assertThat(isReusableAfter("GET", response.substring(0, cut)))
                    .as("only the first %s bytes", cut)
                    .isEqualTo(cut == response.length());
        }
        assertThat(isReusableAfter("GET", response + "H")).isFalse();
        assertThat(isReusableAfter("GET", response, "H")).isFalse();
        assertThat(isReusableAfter("GET", response + response)).isFalse();
    }

    @Test
    void isReusable_withoutLength_isFalse() throws IOException {
        assertThat(isReusableAfter("GET", "HTTP/1.1 200 OK\r\n\r\n")).isFalse();
        assertThat(isReusableAfter("GET", "HTTP/1.1 200 OK\r\n\r\nbody")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"'close', false", "'X-Other, Close', false", "'close ,X-Other', false", "'closed, X-Close', true"})
    void isReusable_ifTheServerWillClose_isFalse(String connection, boolean reusable) throws IOException {
        String response = "HTTP/1.1 200 OK\r\nConnection: " + connection + "\r\nContent-Length: 0\r\n\r\n";
        assertThat(isReusableAfter("GET", response)).isEqualTo(reusable);
    }

    @Test
    void isReusable_afterHead_expectsNoBody() throws IOException {
        assertThat(isReusableAfter("HEAD", "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n"))
                .isTrue();
        assertThat(isReusableAfter("HEAD", "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"))
                .isTrue();
    }

    @Test
    void isReusable_afterUnaskedBytes_staysFalse() throws IOException {
        String response = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
        Http1Input input = new Http1Input(new ByteArrayInputStream((response + response).getBytes(ISO_8859_1)));
        input.expectResponse("GET");
        read(input, response.length() + 1);
        input.expectResponse("GET");
        read(input, BUFFER);
        assertThat(input.isReusable()).isFalse();
    }

    private static boolean isReusableAfter(String method, String... pieces) throws IOException {
        byte[] all = String.join("", pieces).getBytes(ISO_8859_1);
        Http1Input input = new Http1Input(new ByteArrayInputStream(all));
        input.expectResponse(method);
        for (String piece : pieces) {
            read(input, piece.length());
        }
        return input.isReusable();
    }

    private static void read(Http1Input input, int length) throws IOException {
        input.read(new byte[BUFFER], 1, Math.min(length, BUFFER - 1));
    }
}
