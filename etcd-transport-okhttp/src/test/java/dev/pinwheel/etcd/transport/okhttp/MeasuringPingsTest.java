package dev.pinwheel.etcd.transport.okhttp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests that etcd's bandwidth-probing pings are delayed before OkHttp sees them, while all other frames pass through
 * unchanged (T8.8.1). Frames are written in hex.
 */
class MeasuringPingsTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String PAYLOAD = "02041010090e0707";
    private static final String PING = frame(Frame.PING, 0, 0, PAYLOAD);
    private static final String HIDDEN = frame(0xff, 0, 0, PAYLOAD);
    private static final String SETTINGS = frame(Frame.SETTINGS, 0, 0, "");
    private static final String DATA = frame(Frame.DATA, 0, 1, "0102030405060708");
    private static final String CONTINUATIONS =
            frame(Frame.CONTINUATION, 0, 1, PING) + frame(Frame.CONTINUATION, Frame.END_HEADERS, 1, "88");

    private long millis;

    @Provide
    Arbitrary<List<String>> traffic() {
        return Arbitraries.oneOf(
                        Arbitraries.just(PING),
                        Arbitraries.of(
                                SETTINGS,
                                DATA,
                                frame(Frame.DATA, 0, 1, PING + PING),
                                frame(Frame.PING, Frame.ACK, 0, PAYLOAD),
                                frame(Frame.PING, 0, 0, "00".repeat(Long.BYTES)),
                                frame(Frame.HEADERS, Frame.END_HEADERS, 1, PING),
                                frame(Frame.HEADERS, 0, 1, "88") + CONTINUATIONS,
                                frame(Frame.PUSH_PROMISE, 0, 1, "00000002") + CONTINUATIONS))
                .list()
                .ofMaxSize(60);
    }

    @Property(tries = 300)
    void anySplit_otherFramesArriveUnchangedAndInOrder(@ForAll("traffic") List<String> traffic, @ForAll long seed)
            throws IOException {
        Random random = new Random(seed);
        String sent = SETTINGS + String.join("", traffic);

        List<String> seen = read(sent, () -> 1 + random.nextInt(60), () -> random.nextInt(8));

        assertThat(withoutPings(seen)).isEqualTo(withoutPings(split(HEX.parseHex(sent))));
        int pings = Collections.frequency(traffic, PING);
        assertThat(Collections.frequency(seen, PING)).as("one may still wait").isBetween(pings - 1, pings);
    }

    @Example
    void earlyPing_isShownTenMillisAfterTheLast() throws IOException {
        // Pad the start to a multiple of the read size, so that each later read returns exactly one frame.
        String start = SETTINGS + frame(Frame.DATA, 0, 1, "00".repeat(16));

        List<String> seen = read(start + PING + PING + DATA.repeat(5), () -> PING.length() / 2, () -> 2);

        assertThat(seen).endsWith(PING, HIDDEN, DATA, DATA, DATA, PING, DATA, DATA);
    }

    private List<String> read(String sent, IntSupplier lengths, IntSupplier pauses) throws IOException {
        ByteArrayInputStream socket = new ByteArrayInputStream(HEX.parseHex(sent));
        Http2Input input = new Http2Input(socket, new MeasuringPings(() -> TimeUnit.MILLISECONDS.toNanos(millis)));
        ByteArrayOutputStream seen = new ByteArrayOutputStream();
        byte[] buffer = new byte[100];
        while (socket.available() > 0) {
            seen.write(buffer, 5, input.read(buffer, 5, lengths.getAsInt()));
            millis += pauses.getAsInt();
        }
        return split(seen.toByteArray());
    }

    /** Splits bytes into frames. A CONTINUATION stays attached to the previous frame, because they must be adjacent. */
    private static List<String> split(byte[] bytes) {
        List<String> frames = new ArrayList<>();
        int at = 0;
        while (at < bytes.length) {
            int lengthAndType = ByteBuffer.wrap(bytes).getInt(at);
            int end = at + Frame.HEADER_LENGTH + (lengthAndType >>> Byte.SIZE);
            String before = (lengthAndType & 0xff) == Frame.CONTINUATION ? frames.remove(frames.size() - 1) : "";
            frames.add(before + HEX.formatHex(bytes, at, end));
            at = end;
        }
        return frames;
    }

    private static List<String> withoutPings(List<String> frames) {
        return frames.stream()
                .filter(frame -> !frame.equals(PING) && !frame.equals(HIDDEN))
                .toList();
    }

    private static String frame(int type, int flags, int stream, String payload) {
        return HEX.formatHex(new Frame(type, flags, stream, HEX.parseHex(payload)).encoded());
    }
}
