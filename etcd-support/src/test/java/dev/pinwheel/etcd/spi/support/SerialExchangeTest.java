package dev.pinwheel.etcd.spi.support;

import static dev.pinwheel.etcd.spi.support.RecordingStack.bytes;
import static dev.pinwheel.etcd.spi.support.RecordingStack.head;
import static dev.pinwheel.etcd.spi.support.RecordingStack.lost;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that listener callbacks arrive in order, and that body chunks are delivered only on demand. */
class SerialExchangeTest {
    private final OpenExchanges open = new OpenExchanges();
    private final Recorder listener = new Recorder();
    private final RecordingStack stack = new RecordingStack();

    @Test
    void wholeResponse_isSignalledInOrder() {
        // T2.3
        SerialExchange exchange = begin(listener);
        listener.exchange().request(10);

        exchange.headers(head());
        exchange.data(bytes("ab"));
        exchange.data(bytes("c"));
        exchange.complete();

        assertThat(listener.signals).containsExactly("start", "head 200", "data ab", "data c", "complete");
    }

    @Test
    void sendAfterLastPart_doesNothing() {
        // T8.3.1
        SerialExchange exchange = begin(listener);

        exchange.send(new byte[] {'a'}, false);
        exchange.send(new byte[] {'b'}, true);
        exchange.send(new byte[] {'c'}, false);
        exchange.send(new byte[] {'d'}, true);

        assertThat(stack.calls).containsExactly("send a", "send last b");
    }

    @Test
    void head_needsNoDemand() {
        // T3.1
        begin(listener).headers(head());

        assertThat(listener.signals).containsExactly("start", "head 200");
    }

    @Test
    void noMoreChunksThanDemanded_areDelivered_andDemandAddsUp() {
        // T3.4
        SerialExchange exchange = begin(listener);
        exchange.headers(head());
        exchange.data(bytes("a"));
        assertThat(listener.signals).containsExactly("start", "head 200");

        listener.exchange().request(1);
        listener.exchange().request(1);
        exchange.data(bytes("b"));
        exchange.data(bytes("c"));

        assertThat(listener.signals).containsExactly("start", "head 200", "data a", "data b");
    }

    @Test
    void hugeDemand_doesNotOverflow() {
        // T3.4
        SerialExchange exchange = begin(listener);
        listener.exchange().request(Long.MAX_VALUE);
        listener.exchange().request(Long.MAX_VALUE);
        exchange.headers(head());
        exchange.data(bytes("a"));

        assertThat(listener.signals).containsExactly("start", "head 200", "data a");
    }

    @Test
    void requestOfZeroOrLess_endsExchange() {
        // T3.5
        SerialExchange exchange = begin(listener);
        listener.exchange().request(0);
        exchange.fail(lost());

        assertThat(listener.failure().kind()).isEqualTo(Kind.LISTENER);
        assertThat(listener.failure()).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThat(stack.calls).contains("abort LISTENER");
    }

    @Test
    void largeChunk_isSplitAtTheLimit() {
        // T3.6
        List<Integer> sizes = new ArrayList<>();
        SerialExchange exchange = begin(listener);
        listener.reacting(signal -> {
            if (signal.startsWith("data ")) {
                sizes.add(signal.length() - "data ".length());
            }
        });
        listener.exchange().request(2);
        exchange.headers(head());
        exchange.data(bytes("x".repeat(100_000)));

        assertThat(sizes).containsExactly(65_536, 100_000 - 65_536);
    }

    @Test
    void oneChunkIsReadAhead_andNoMore() {
        // T3.8
        SerialExchange exchange = begin(listener);
        exchange.headers(head());
        assertThat(stack.calls).containsExactly("read");
        exchange.data(bytes("a"));
        assertThat(stack.calls).as("a is held, as nothing is demanded").containsExactly("read");

        listener.exchange().request(1);

        assertThat(stack.calls).containsExactly("read", "read");
    }

    @Test
    void end_needsNoDemand() {
        // T3.10
        SerialExchange exchange = begin(listener);
        exchange.headers(head());
        exchange.complete();

        assertThat(listener.signals).containsExactly("start", "head 200", "complete");
    }

    @Test
    void end_waitsForUndeliveredChunks() {
        // T3.10
        SerialExchange exchange = begin(listener);
        exchange.headers(head());
        exchange.data(bytes("a"));
        exchange.complete();
        assertThat(listener.signals).containsExactly("start", "head 200");

        listener.exchange().request(1);

        assertThat(listener.signals).containsExactly("start", "head 200", "data a", "complete");
    }

    @Test
    void failure_overtakesUndeliveredChunks() {
        // T3.12
        SerialExchange exchange = begin(listener);
        exchange.headers(head());
        exchange.data(bytes("a"));
        exchange.fail(lost());

        assertThat(listener.signals).containsExactly("start", "head 200", "failure CONNECTION_LOST");
    }

    @Test
    void demandInsideOnData_doesNotRecurse() {
        // T2.6
        List<Integer> depths = new ArrayList<>();
        int[] depth = {0};
        SerialExchange exchange = begin(listener);
        listener.reacting(_ -> {
            depth[0]++;
            depths.add(depth[0]);
            listener.exchange().request(1);
            depth[0]--;
        });
        listener.exchange().request(1);
        exchange.headers(head());
        // This buffer is split into five chunks, so the next chunk is already available during onData.
        exchange.data(bytes("x".repeat(5 * 65_536)));

        assertThat(depths).hasSize(6).containsOnly(1);
    }

    private SerialExchange begin(Recorder with) {
        SerialExchange exchange = open.start(with).orElseThrow();
        exchange.attach(stack);
        return exchange;
    }
}
