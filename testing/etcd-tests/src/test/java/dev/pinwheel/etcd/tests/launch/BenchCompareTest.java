package dev.pinwheel.etcd.tests.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the table that {@code bin/bench-compare} prints, using shell commands as fake benchmark drivers. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the commands are scripts for Unix")
class BenchCompareTest {

    @Test
    void driversWithDifferentModes_haveRatios_andNoEmptyRows() throws Exception {
        List<String> rows =
                rows("a=" + print("sync", 50), "b=" + print("async", 100), "c=" + print("async", 200), "--");

        assertThat(rows).hasSize(3).last().asString().contains("| c | 200 (2.00) |");
    }

    @Test
    void warningOfADriver_doesNotEndItsTurns() throws Exception {
        String driver = "a=echo warning; echo ready; read; " + print("sync", 50) + "; echo ready; :";

        assertThat(rows(driver, "--", "--turns")).singleElement().asString().contains("| a | 50 |");
    }

    @Test
    void v3Driver_takesTurnsWithoutPrintingReady_andItsWarmUpIsLeftOut() throws Exception {
        // The timeout ends the driver if bench-compare waits for it instead of giving it a turn.
        String driver = "a=for rate in 1 50; do read -t 20 || exit 1; echo bench get 8 $rate 2 3 0 4; done; :";

        assertThat(rows(driver, "--", "--bench", "get", "--seconds", "1", "--warmup", "1", "--turns"))
                .singleElement()
                .asString()
                .contains("| a | 50 | 2 | 3 |");
    }

    private static String print(String mode, int throughput) {
        return "echo '{\"op\":\"get\",\"mode\":\"" + mode + "\",\"concurrency\":1,\"throughput\":" + throughput + "}'";
    }

    private static List<String> rows(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Programs.require("python3"), Project.file("bin/bench-compare").toString(), "1"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().filter(line -> line.startsWith("| get")).toList();
    }
}
