package dev.pinwheel.etcd.tests.operations;

import static java.lang.System.Logger.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.support.BackgroundLog;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.ChildProcess;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ResourceBundle;
import java.util.concurrent.CompletableFuture;
import java.util.logging.FileHandler;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the log while the logging library starts and shuts down (E13.6). */
class LogLifecycleTest {
    @Test
    void build_withConfiguredHandler_createsItBeforeAnyLossIsLogged(@TempDir Path dir) throws IOException {
        Path settings = Files.writeString(dir.resolve("log.properties"), "handlers=" + LazyHandler.class.getName());

        ChildProcess.Output output = ChildJvm.of(LazyHandler.class)
                .options("-Djava.util.logging.config.file=" + settings)
                .run();

        assertThat(output.stdout()).contains("created on main");
    }

    @Test
    void exit_afterLogFileWasClosed_printsWarningToStandardError(@TempDir Path dir) {
        ChildProcess.Output output = ChildJvm.of(ClosedFile.class)
                .arguments(dir.resolve("log").toString())
                .run();

        assertThat(output.stderr()).containsOnlyOnce("last warning");
    }

    @Test
    void exit_afterLoggerWasTurnedOff_printsWarningToStandardError(@TempDir Path dir) throws IOException {
        Path services = Files.createDirectories(dir.resolve("META-INF/services"));
        Files.writeString(services.resolve(System.LoggerFinder.class.getName()), StoppedLogger.class.getName());

        ChildProcess.Output output = ChildJvm.of(StoppedLogger.class)
                .classPath(dir + File.pathSeparator + System.getProperty("java.class.path"))
                .run();

        assertThat(output.stderr()).containsOnlyOnce("the user's {key}").containsOnlyOnce("cannot read ca.pem");
    }

    public static final class LazyHandler extends StreamHandler {
        public LazyHandler() {
            System.out.println("created on " + Thread.currentThread().getName());
        }

        public static void main(String[] args) {
            EtcdClient.builder()
                    .endpoints("http://127.0.0.1:1")
                    .transport("jdk")
                    .build()
                    .close();
        }
    }

    static final class ClosedFile {
        private ClosedFile() {}

        public static void main(String[] args) throws IOException {
            CompletableFuture<Void> closed = new CompletableFuture<>();
            Logger root = Logger.getLogger("");
            root.removeHandler(root.getHandlers()[0]);
            root.addHandler(new FileHandler(args[0]) {
                @Override
                public synchronized void close() {
                    super.close();
                    closed.complete(null);
                }
            });
            BackgroundLog.submit(closed::join);
            BackgroundLog.named("dev.pinwheel.etcd").log(WARNING, "last warning");
        }
    }

    /** Like Log4j, disables all levels in a shutdown hook. */
    public static final class StoppedLogger extends System.LoggerFinder implements System.Logger {
        private final CompletableFuture<Void> stopped = new CompletableFuture<>();

        public static void main(String[] args) {
            StoppedLogger library = (StoppedLogger) System.LoggerFinder.getLoggerFinder();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> library.stopped.complete(null)));
            BackgroundLog.submit(library.stopped::join);
            System.Logger log = BackgroundLog.named("dev.pinwheel.etcd");
            log.log(WARNING, "the user's {key}");
            log.log(WARNING, "cannot read {0}", "ca.pem");
        }

        @Override
        public System.Logger getLogger(String name, Module module) {
            return this;
        }

        @Override
        public String getName() {
            return "stopped";
        }

        @Override
        public boolean isLoggable(Level level) {
            return !stopped.isDone();
        }

        @Override
        public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {}

        @Override
        public void log(Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... values) {}
    }
}
