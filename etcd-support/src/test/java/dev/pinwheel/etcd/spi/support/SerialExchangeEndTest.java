package dev.pinwheel.etcd.spi.support;

import static dev.pinwheel.etcd.spi.support.RecordingStack.bytes;
import static dev.pinwheel.etcd.spi.support.RecordingStack.head;
import static dev.pinwheel.etcd.spi.support.RecordingStack.lost;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests what happens when the HTTP stack, the listener or the transport ends an exchange. */
class SerialExchangeEndTest {
    private final OpenExchanges open = new OpenExchanges();
    private final Recorder listener = new Recorder();
    private final RecordingStack stack = new RecordingStack();

    @Test
    void onlyTheFirstEnd_isSignalled() {
        // T2.4
        SerialExchange exchange = begin(listener);
        exchange.headers(head());
        exchange.complete();
        exchange.fail(lost());
        exchange.complete();
        listener.exchange().cancel();

        assertThat(listener.signals).containsExactly("start", "head 200", "complete");
        assertThat(stack.calls).as("nothing to abort").doesNotContain("abort CANCELLED");
    }

    @Test
    void cancelling_abortsTheStackOnce_andEndsWhenItHasEnded() {
        // T4.2
        SerialExchange exchange = begin(listener);
        listener.exchange().cancel();
        listener.exchange().cancel();
        assertThat(stack.calls).containsExactly("abort CANCELLED");
        assertThat(listener.signals).containsExactly("start");

        exchange.fail(new TransportException(Kind.OTHER, true, "aborted", null));

        assertThat(listener.signals).containsExactly("start", "failure CANCELLED");
        assertThat(listener.failure().requestNotSent()).as("the stack's fact").isTrue();
    }

    @Test
    void nothingIsDelivered_afterCancelling() {
        // T4.2
        SerialExchange exchange = begin(listener);
        listener.exchange().request(10);
        listener.exchange().cancel();
        exchange.headers(head());
        exchange.data(bytes("a"));
        exchange.complete();

        assertThat(listener.signals).containsExactly("start", "failure CANCELLED");
    }

    @Test
    void cancellingWhileAChunkIsHeld_discardsIt() {
        // T4.2
        SerialExchange exchange = begin(listener);
        exchange.headers(head());
        exchange.data(bytes("a"));
        exchange.complete();
        listener.exchange().cancel();

        assertThat(listener.signals).containsExactly("start", "head 200", "failure CANCELLED");
    }

    @Test
    void cancellingInOnStart_sendsNothing() {
        // T4.3
        Recorder quitter = new Recorder();
        quitter.reacting(signal -> {
            if (signal.equals("start")) {
                quitter.exchange().cancel();
            }
        });

        Optional<SerialExchange> exchange = open.start(quitter);

        assertThat(exchange).isEmpty();
        assertThat(quitter.signals).containsExactly("start", "failure CANCELLED");
        assertThat(quitter.failure().requestNotSent()).isTrue();
    }

    @Test
    void cancellingBeforeTheStackIsAttached_abortsItThen() {
        // T4.1
        SerialExchange exchange = open.start(listener).orElseThrow();
        listener.exchange().cancel();
        exchange.attach(stack);

        assertThat(stack.calls).containsExactly("abort CANCELLED");
    }

    @Test
    void listenerThrows_endsTheExchangeWithTheCause() {
        // T2.7
        for (String signal : List.of("start", "head 200", "data a")) {
            AssertionError thrown = new AssertionError("at " + signal);
            Recorder broken = new Recorder();
            broken.reacting(seen -> {
                if (seen.equals(signal)) {
                    throw thrown;
                }
            });
            open.start(broken).ifPresent(exchange -> {
                exchange.attach(stack);
                broken.exchange().request(1);
                exchange.headers(head());
                exchange.data(bytes("a"));
                exchange.fail(lost());
            });

            assertThat(broken.failure().kind()).as(signal).isEqualTo(Kind.LISTENER);
            assertThat(broken.failure()).as(signal).hasCause(thrown);
            assertThat(broken.signals).as(signal).endsWith(signal, "failure LISTENER");
        }
    }

    @Test
    void listenerThrowsInTerminalSignal_isIgnored() {
        // T2.7
        listener.reacting(signal -> {
            if (signal.equals("complete")) {
                throw new IllegalStateException("too late");
            }
        });
        SerialExchange exchange = begin(listener);
        exchange.headers(head());
        exchange.complete();

        assertThat(listener.signals).containsExactly("start", "head 200", "complete");
    }

    @Test
    void listenerThrowsOnLastChunk_failsACompleteResponse() {
        // T2.7
        SerialExchange exchange = begin(listener);
        listener.reacting(signal -> {
            if (signal.startsWith("data ")) {
                throw new IllegalStateException("broken listener");
            }
        });
        exchange.headers(head());
        exchange.data(bytes("a"));
        exchange.complete();

        listener.exchange().request(1);

        assertThat(listener.signals).containsExactly("start", "head 200", "data a", "failure LISTENER");
    }

    @Test
    void stackThrowsInAbort_exchangeEnds() {
        // T2.4
        SerialExchange exchange = open.start(listener).orElseThrow();
        exchange.attach(new SerialExchange.Stack() {
            @Override
            public void read() {
                // This stack never delivers data.
            }

            @Override
            public void abort(TransportException reason) {
                throw new IllegalStateException("broken stack");
            }
        });
        listener.exchange().cancel();

        assertThat(listener.signals).containsExactly("start", "failure CANCELLED");
    }

    @Test
    void closing_endsAllExchanges_andLaterOnesAtOnce() {
        // T4.6
        Recorder later = new Recorder();
        SerialExchange exchange = begin(listener);

        open.close();
        open.close();
        exchange.fail(lost());
        Optional<SerialExchange> late = open.start(later);

        assertThat(listener.signals).containsExactly("start", "failure CLOSED");
        assertThat(stack.calls).containsExactly("abort CLOSED");
        assertThat(late).isEmpty();
        assertThat(later.signals).containsExactly("start", "failure CLOSED");
    }

    @Test
    void stackThrowsInRead_exchangeEnds() {
        SerialExchange exchange = open.start(listener).orElseThrow();
        exchange.attach(new SerialExchange.Stack() {
            @Override
            public void read() {
                throw new IllegalStateException("broken stack");
            }

            @Override
            public void abort(TransportException reason) {
                // Nothing to abort.
            }
        });
        exchange.headers(head());

        assertThat(listener.failure().kind()).isEqualTo(Kind.OTHER);
    }

    @Test
    void afterOnStart_allSignalsRunOnTheExecutor() {
        // T2.8
        Queue<Runnable> tasks = new ArrayDeque<>();
        SerialExchange exchange = open.start(listener, tasks::add).orElseThrow();
        exchange.attach(stack);
        exchange.headers(head());
        listener.exchange().cancel();
        exchange.fail(lost());
        assertThat(listener.signals).containsExactly("start");
        assertThat(stack.calls).containsExactly("abort CANCELLED");
        assertThat(exchange.isEnded()).isFalse();

        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        assertThat(listener.signals).containsExactly("start", "failure CANCELLED");
        assertThat(exchange.isEnded()).isTrue();
    }

    private SerialExchange begin(Recorder with) {
        SerialExchange exchange = open.start(with).orElseThrow();
        exchange.attach(stack);
        return exchange;
    }
}
