package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FilteredRunTest {
    private static final Path REPORTS = Path.of("target", "etcd-tck", "filtered");

    @Test
    void ruleWithFilteredTests_isNotReportedAsPassed() throws IOException {
        Set<String> methods = Set.of("create_opensNoConnection", "twoTransports_haveSeparateConnections");

        SuiteTests.select(Suite.class, methods, "Factory")
                .execute()
                .testEvents()
                .assertStatistics(tests -> tests.succeeded(2));

        assertThat(Files.readString(REPORTS.resolve("reference.md")))
                .startsWith("# Transport \"reference\": not certified: without T1.2, T1.3, ")
                .containsPattern("T1\\.1 .*\\| passed 1 ")
                .containsPattern("T1\\.2 .*\\| not run ")
                .containsPattern("T1\\.3 .*\\| incomplete: passed 1, methods not run 1 ");
    }

    static class Suite extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.none());
        }

        @Override
        protected Path reports() {
            return REPORTS;
        }
    }
}
