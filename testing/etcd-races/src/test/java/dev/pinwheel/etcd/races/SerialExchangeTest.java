package dev.pinwheel.etcd.races;

import static dev.pinwheel.etcd.races.Race.atOnce;
import static dev.pinwheel.etcd.races.Race.expect;
import static dev.pinwheel.etcd.races.Race.explore;

import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that a response listener's callbacks arrive in order and end with exactly one terminal callback, even when the
 * response races with demand or cancellation.
 */
class SerialExchangeTest {
    private static final ResponseHead HEAD = new ResponseHead(200, "HTTP/2.0", Headers.none());
    private static final Set<String> AFTER_CANCEL =
            Set.of("failure", "head failure", "head data failure", "head data complete");

    @Test
    void demandRacesWithResponse_chunkPrecedesEnd() {
        // T2.5, T3.7
        explore(() -> {
            Ends ends = new Ends();

            atOnce(ends::respond, () -> ends.exchange.request(1));

            expect(ends.signals, "head data complete", "signals");
        });
    }

    @Test
    void cancelRacesWithResponse_endsOnce() {
        explore(() -> {
            Ends ends = new Ends();
            ends.exchange.request(1);

            atOnce(ends::respond, ends.exchange::cancel);

            expect(AFTER_CANCEL.contains(ends.signals), true, ends.signals);
        });
    }

    /**
     * Plays both sides of an exchange: an HTTP stack that delivers a one-chunk response, and a listener that records
     * its callbacks.
     */
    private static final class Ends implements SerialExchange.Stack, ResponseListener {
        private final Semaphore wanted = new Semaphore(0);
        private volatile @Nullable TransportException aborted;
        private final SerialExchange exchange;
        private String signals = "";

        Ends() {
            exchange = new OpenExchanges().start(this).orElseThrow();
            exchange.attach(this);
        }

        void respond() {
            exchange.headers(HEAD);
            wanted.acquireUninterruptibly();
            TransportException reason = aborted;
            if (reason == null) {
                exchange.data(ByteBuffer.allocate(1));
                exchange.complete();
            } else {
                exchange.fail(reason);
            }
        }

        @Override
        public void read() {
            wanted.release();
        }

        @Override
        public void abort(TransportException reason) {
            aborted = reason;
            wanted.release();
        }

        @Override
        public void onStart(Exchange started) {
            // The constructor already stores the exchange.
        }

        @Override
        public void onHeaders(ResponseHead head) {
            note("head");
        }

        @Override
        public void onData(ByteBuffer chunk) {
            note("data");
        }

        @Override
        public void onComplete() {
            note("complete");
        }

        @Override
        public void onFailure(TransportException failure) {
            note("failure");
        }

        private void note(String signal) {
            signals = signals.isEmpty() ? signal : signals + " " + signal;
        }
    }
}
