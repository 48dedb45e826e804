package dev.pinwheel.etcd.tck.certification;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportFileTest {
    static final TransportFactory ONLY_GRPC = new TransportFactory() {
        @Override
        public String name() {
            return "mine";
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of(Capability.GRPC);
        }

        @Override
        public Transport create(TransportConfig config) {
            throw new UnsupportedOptionException("http2", "only HTTP/2");
        }
    };

    @TempDir
    private Path directory;

    private ReportFile report() {
        return new ReportFile(ONLY_GRPC, directory);
    }

    @Test
    void resultsInAnyOrder_areJoined() throws IOException {
        report().publishPassed(RandomTest.FAILOVER_V3, 15);
        assertThat(Files.readString(report().path()))
                .startsWith("# Transport \"mine\": not certified\n")
                .contains("| random exchanges | not run |", "| failover with the v2 API | not applicable");

        report().publishRules("compliant", "the rules");
        report().publishFailed(RandomTest.EXCHANGES, "7");

        assertThat(Files.readString(report().path()))
                .startsWith("# Transport \"mine\": not compliant: fails random exchanges\n")
                .contains("| failover with the v3 API | passed 15 samples |", "the rules");
    }

    @Test
    void failedRandomTest_isPartOfTheVerdict() {
        report().publishFailed(RandomTest.NEIGHBOURS, "7");

        assertThat(report().publishRules("compliant, but for T7.4", "")).isEqualTo("not compliant: fails isolation");
        assertThat(report().publishRules("not compliant: breaks T6.1", ""))
                .isEqualTo("not compliant: breaks T6.1; fails isolation");
    }

    @Test
    void failureAfterTheRules_printsTheNewVerdict() {
        report().publishRules("compliant", "");
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream console = System.out;
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            report().publishFailed(RandomTest.EXCHANGES, "7");
        } finally {
            System.setOut(console);
        }

        assertThat(printed.toString(UTF_8)).contains("etcd-tck: mine is not compliant: fails random exchanges (");
    }

    @Test
    void resultsOfAnotherBuild_areDropped(@TempDir Path classes) throws IOException {
        Path changing = Files.writeString(classes.resolve("Mine.class"), "old");
        String classPath = System.setProperty("java.class.path", classes.toString());
        try {
            report().publishRules("compliant", "the rules");
            report().publishPassed(RandomTest.FAILOVER_V3, 15);
            Files.writeString(changing, "changed");

            report().publishPassed(RandomTest.EXCHANGES, 400);
        } finally {
            System.setProperty("java.class.path", classPath);
        }

        assertThat(Files.readString(report().path()))
                .contains("not certified", "| failover with the v3 API | not run |", "passed 400 samples")
                .doesNotContain("the rules");
    }
}
