package dev.pinwheel.etcd.spi.support;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.BlockedLog;
import dev.pinwheel.etcd.testing.ClientLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the order, the content and the limit of queued log lines (E13.6). */
class BackgroundLogTest {
    private final Logger parent = Logger.getLogger("dev.pinwheel.etcd");
    private final System.Logger log = BackgroundLog.named("dev.pinwheel.etcd.child");

    @BeforeEach
    void silenceConsole() {
        parent.setUseParentHandlers(false);
    }

    @AfterEach
    void restoreConsole() {
        parent.setUseParentHandlers(true);
    }

    @Test
    void log_afterHandlerThrew_keepsLoggerSourceAndException() {
        List<LogRecord> written = new CopyOnWriteArrayList<>();
        StreamHandler failing = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord line) {
                written.add(line);
                throw new IllegalStateException("on purpose");
            }
        };
        Exception cause = new Exception();
        parent.addHandler(failing);
        log.log(INFO, "first");
        log.log(WARNING, "second", cause);
        parent.removeHandler(failing);

        await().dontCatchUncaughtExceptions().until(() -> written.size() == 2);
        BackgroundLog.flush(); // Report the second exception during this test.
        LogRecord line = written.get(1);
        assertThat(line.getLevel()).isEqualTo(Level.WARNING);
        assertThat(line.getLoggerName()).isEqualTo("dev.pinwheel.etcd.child");
        assertThat(line.getSourceClassName()).isEqualTo(BackgroundLogTest.class.getName());
        assertThat(line.getSourceMethodName()).isEqualTo("log_afterHandlerThrew_keepsLoggerSourceAndException");
        assertThat(line.getThrown()).isSameAs(cause);
    }

    @Test
    void submit_whenLoggerAndUncaughtHandlerThrow_reportsExceptionAndGoesOn() {
        RuntimeException broken = new IllegalStateException("on purpose");
        List<Object> seen = new CopyOnWriteArrayList<>();

        BackgroundLog.submit(() -> {
            Thread.currentThread().setUncaughtExceptionHandler((_, thrown) -> {
                seen.add(thrown);
                throw new IllegalStateException("on purpose, too");
            });
            BackgroundLog.submit(() -> seen.add("next line"));
            throw broken;
        });

        await().until(() -> seen.contains("next line"));
        assertThat(seen).containsExactly(broken, "next line");
    }

    @Test
    void log_formatsOnlyLinesWithParameters() {
        try (ClientLog written = new ClientLog()) {
            log.log(DEBUG, "disabled");
            log.log(INFO, "the user's {0}");
            log.log(INFO, "reloaded {0}", "ca.pem");

            assertThat(written.lines()).containsExactly("INFO the user's {0}", "INFO reloaded ca.pem");
        }
    }

    @Test
    void log_whileHandlerIsBlocked_keepsNewestLinesInOrderAndCountsTheRest() {
        List<String> expected = new ArrayList<>(
                List.of("INFO first", "WARNING dropped 3 log lines, because the logger was blocked or too slow"));
        try (ClientLog written = new ClientLog()) {
            try (BlockedLog blocked = new BlockedLog()) {
                log.log(INFO, "first");
                blocked.awaitBlocked();
                for (int line = -3; line < LogQueue.MAX_LINES; line++) {
                    log.log(INFO, "line " + line);
                    if (line >= 0) {
                        expected.add("INFO line " + line);
                    }
                }
            }

            assertThat(written.lines()).isEqualTo(expected);
        }
    }
}
