package dev.pinwheel.etcd.transport.okhttp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the input filter that fixes stream limits too large for OkHttp (T6.4), and turns EOF into an exception (T3.11,
 * T8.12).
 */
class Http2InputTest {
    private static final String DATA = "000007" + "00" + "01" + "00000001" + "0003ffffffff00";
    private static final String ACK = "000000" + "04" + "01" + "00000000";
    private static final String SETTINGS = "00000c" + "04" + "00" + "00000000" + "0004ffffffff" + "0003%sffffff";
    private static final String EARLIER_AND_LATER = SETTINGS + DATA + ACK + DATA + SETTINGS + DATA;
    private static final String ESTABLISHED = "HTTP/1.1 200 Connection established\r\n\r\n";

    @ParameterizedTest
    @MethodSource("responsesOfProxies")
    void read_clearsTheHighestBitOfTheLimit_andNothingElse(String ofProxy) throws IOException {
        assertReadsAs(
                ofProxy + EARLIER_AND_LATER.formatted("ff", "80"), ofProxy + EARLIER_AND_LATER.formatted("7f", "00"));
    }

    static Stream<String> responsesOfProxies() {
        String likeSettings = SETTINGS.formatted("ff");
        String challenge = "HTTP/1.1 407 Log in\r\nContent-Length: " + likeSettings.length() / 2 + "\r\n\r\n";
        return Stream.of("", hex(ESTABLISHED), hex(challenge) + likeSettings + hex(ESTABLISHED));
    }

    /**
     * None of these is a valid first SETTINGS frame. They have the wrong type, flag, stream ID and length,
     * respectively.
     */
    @ParameterizedTest
    @ValueSource(strings = {DATA, ACK, "000000" + "04" + "00" + "00000001", "000001" + "04" + "00" + "00000000" + "00"})
    void read_withoutSettingsAtTheStart_changesNothing(String first) throws IOException {
        String sent = first + EARLIER_AND_LATER.formatted("ff", "80");
        assertReadsAs(sent, sent);
    }

    @Test
    void read_atTheEnd_throws() throws IOException {
        byte[] frame = HexFormat.of().parseHex(DATA);
        for (int cut = 1; cut <= frame.length; cut++) {
            Http2Input input = new Http2Input(new ByteArrayInputStream(frame, 0, cut));
            assertThat(input.read(new byte[frame.length], 0, frame.length)).isEqualTo(cut);
            assertThatExceptionOfType(IOException.class).isThrownBy(() -> input.read(new byte[1], 0, 1));
        }
    }

    private static void assertReadsAs(String sentHex, String expectedHex) throws IOException {
        byte[] sent = HexFormat.of().parseHex(sentHex);
        for (int piece = 1; piece <= sent.length; piece++) {
            assertThat(HexFormat.of().formatHex(readInPiecesOf(piece, sent)))
                    .as("in pieces of %s bytes", piece)
                    .isEqualTo(expectedHex);
        }
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(US_ASCII));
    }

    private static byte[] readInPiecesOf(int length, byte[] sent) throws IOException {
        byte[] read = new byte[sent.length];
        Http2Input input = new Http2Input(new ByteArrayInputStream(sent));
        int at = 0;
        while (at < sent.length) {
            at += input.read(read, at, Math.min(length, sent.length - at));
        }
        return read;
    }
}
