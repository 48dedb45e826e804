package dev.pinwheel.etcd.spi.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that an interrupted caller waits until its cancelled exchange has finished (T2.8). */
class ExchangeThreadTest {
    private static final int WAITS = 5;

    private final List<String> events = new ArrayList<>();

    @Test
    void run_whenInterrupted_setsTheFlagOnlyAtTheEnd() throws InterruptedException {
        List<Runnable> atLastWait = new ArrayList<>();
        ExchangeThread caller = new ExchangeThread(new ExchangeThread.Waiting() {
            @Override
            public void await() {
                events.add(Thread.currentThread().isInterrupted() ? "wait with flag" : "wait");
                if (events.stream().filter("wait"::equals).count() == WAITS) {
                    atLastWait.forEach(Runnable::run);
                }
            }

            @Override
            public void wake(Thread waiting) {}
        });
        Recorder listener = new Recorder();
        SerialExchange exchange = new OpenExchanges().start(listener, caller).orElseThrow();
        atLastWait.add(exchange::complete);

        boolean keepsFlag = new Runner(caller, exchange).runInterrupted();

        assertThat(keepsFlag).isTrue();
        assertThat(listener.signals).containsExactly("start", "failure CANCELLED");
        // The interrupt flag must stay clear between waits. If it were set, each wait would return immediately and the
        // thread would spin.
        assertThat(events).containsSequence(Collections.nCopies(WAITS, "wait")).doesNotContain("wait with flag");
    }

    /** A thread that records each call to {@code interrupt()}. */
    private final class Runner extends Thread {
        private final ExchangeThread caller;
        private final SerialExchange exchange;
        private volatile boolean keepsFlag;

        Runner(ExchangeThread caller, SerialExchange exchange) {
            super("caller");
            this.caller = caller;
            this.exchange = exchange;
            setDaemon(true);
        }

        boolean runInterrupted() throws InterruptedException {
            start();
            join();
            return keepsFlag;
        }

        @Override
        public void run() {
            interrupt();
            caller.run(exchange);
            keepsFlag = isInterrupted();
        }

        @Override
        public void interrupt() {
            events.add("interrupt");
            super.interrupt();
        }
    }
}
