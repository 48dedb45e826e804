package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.ClientLog;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests how the transport disables Jetty's debug logging (T1.6). It warns about the change, because the application's
 * own Jetty server shares those loggers.
 */
class QuietLoggersTest {
    private final Logger http = Logger.getLogger("org.eclipse.jetty.http");
    private final Logger io = Logger.getLogger("org.eclipse.jetty.io");

    @AutoClose
    private final ClientLog log = new ClientLog();

    @AfterEach
    void resetLevels() {
        http.setLevel(null);
        io.setLevel(null);
    }

    @Test
    void twoTransports_overridingDebug_warnOnce() {
        http.setLevel(Level.FINE);
        io.setLevel(Level.FINE);

        JettyFixtures.transport().close();
        JettyFixtures.transport().close();

        assertThat(List.of(http.getLevel(), io.getLevel())).containsOnly(Level.INFO);
        assertThat(log.lines())
                .singleElement()
                .asString()
                .startsWith("WARNING limited loggers org.eclipse.jetty.http, org.eclipse.jetty.io to INFO");
    }

    @Test
    void levelsWithoutDebug_stay_andNothingIsLogged() {
        http.setLevel(Level.INFO);
        io.setLevel(Level.WARNING);

        JettyFixtures.transport().close();

        assertThat(List.of(http.getLevel(), io.getLevel())).containsExactly(Level.INFO, Level.WARNING);
        assertThat(log.lines()).isEmpty();
    }
}
