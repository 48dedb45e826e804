package dev.pinwheel.etcd.spi.support;

import static dev.pinwheel.etcd.spi.support.RecordingStack.bytes;
import static dev.pinwheel.etcd.spi.support.RecordingStack.head;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Races between the HTTP stack and the listener. */
@Timeout(60)
class SerialExchangeRaceTest {
    private static final int CHUNKS = 300_000;

    @Test
    void chunkArrivesDuringRequest_isNotLost() throws InterruptedException {
        // T3.7
        Numbers listener = new Numbers();
        SerialExchange exchange = new OpenExchanges().start(listener).orElseThrow();
        Feeder feeder = new Feeder(exchange);
        Thread feeding = new Thread(feeder, "feeder");
        feeding.start();
        exchange.attach(feeder);
        exchange.headers(head());

        while (!listener.isComplete.get()) {
            requireNonNull(listener.exchange).request(1);
        }
        feeding.join();

        assertThat(listener.seen).isEqualTo(IntStream.range(0, CHUNKS).boxed().toList());
    }

    @Test
    void signalsStaySerial_whenStackAndListenerRace() throws InterruptedException {
        // T2.5
        for (int round = 0; round < 500; round++) {
            Recorder racing = new Recorder();
            int[] inside = {0};
            racing.reacting(_ -> {
                inside[0]++;
                assertThat(inside[0]).isEqualTo(1);
                inside[0]--;
            });
            SerialExchange exchange = new OpenExchanges().start(racing).orElseThrow();
            exchange.attach(new SerialExchange.Stack() {
                private int left = 20;

                @Override
                public void read() {
                    if (left-- > 0) {
                        exchange.data(bytes("x"));
                    } else {
                        exchange.complete();
                    }
                }

                @Override
                public void abort(TransportException reason) {
                    // Never cancelled here.
                }
            });
            CountDownLatch go = new CountDownLatch(1);
            Thread asking = new Thread(() -> {
                awaitQuietly(go);
                for (int i = 0; i < 20; i++) {
                    racing.exchange().request(1);
                }
            });
            asking.start();
            go.countDown();
            exchange.headers(head());
            asking.join();

            assertThat(racing.signals).as("round %d", round).hasSize(23).endsWith("complete");
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Responds to each {@code read()} with the next integer, on a separate thread. */
    private static final class Feeder implements SerialExchange.Stack, Runnable {
        private final SerialExchange exchange;
        private final Semaphore wanted = new Semaphore(0);

        Feeder(SerialExchange exchange) {
            this.exchange = exchange;
        }

        @Override
        public void read() {
            wanted.release();
        }

        @Override
        public void abort(TransportException reason) {
            exchange.fail(reason);
        }

        @Override
        public void run() {
            for (int i = 0; i < CHUNKS; i++) {
                while (!wanted.tryAcquire()) {
                    Thread.onSpinWait(); // Spin, because a sleeping thread would wake too late for the race.
                }
                exchange.data(ByteBuffer.allocate(Integer.BYTES).putInt(i).flip());
            }
            exchange.complete();
        }
    }

    private static final class Numbers implements ResponseListener {
        private final List<Integer> seen = new ArrayList<>();
        private final AtomicBoolean isComplete = new AtomicBoolean();
        private volatile @Nullable Exchange exchange;

        @Override
        public void onStart(Exchange started) {
            exchange = started;
        }

        @Override
        public void onHeaders(ResponseHead head) {
            // Only the body matters here.
        }

        @Override
        public void onData(ByteBuffer chunk) {
            seen.add(chunk.getInt());
        }

        @Override
        public void onComplete() {
            isComplete.set(true);
        }

        @Override
        public void onFailure(TransportException failure) {
            throw new AssertionError(failure);
        }
    }
}
