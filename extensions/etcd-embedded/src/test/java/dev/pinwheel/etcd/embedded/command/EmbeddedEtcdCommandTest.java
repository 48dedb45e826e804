package dev.pinwheel.etcd.embedded.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.ChildProcess;
import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EmbeddedEtcdCommandTest {

    private static ChildJvm command(String... arguments) throws URISyntaxException {
        Path classes = Path.of(EmbeddedEtcdCommand.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return ChildJvm.of(EmbeddedEtcdCommand.class)
                .classPath(classes.toString())
                .arguments(arguments);
    }

    @Test
    void help_explainsEveryOption_andMatchesTheScript() throws Exception {
        List<String> help = command("--help").run().stdout().lines().toList();

        assertThat(help.get(0)).startsWith("usage: bin/embedded-etcd [--members N]");
        assertThat(Pattern.compile("--[a-z-]+").matcher(help.get(0)).results().map(MatchResult::group))
                .allSatisfy(option -> assertThat(help)
                        .as("the description of %s", option)
                        .anyMatch(line -> line.matches(" +" + option + "( [A-Z]+)? {2,}\\w.+")));
        assertThat(help).isEqualTo(scriptHelp());
    }

    /** Returns the comment at the top of the script, which is what its {@code --help} prints. */
    private static List<String> scriptHelp() throws IOException {
        return Files.readAllLines(Project.file("bin/embedded-etcd")).stream()
                .skip(1)
                .takeWhile(line -> line.startsWith("# "))
                .map(line -> line.substring(2))
                .toList();
    }

    @Test
    @Tag("slow")
    void command_printsItsEndpoints_andRunsUntilSigterm() throws Exception {
        try (ChildProcess child = command("--members", "2").start()) {
            String urls = child.awaitFirstLine("ready ");
            assertThat(urls).matches("http://127\\.0\\.0\\.1:\\d+,http://127\\.0\\.0\\.1:\\d+");
            for (String url : urls.split(",", -1)) {
                assertThat(status(URI.create(url + "/version"))).isEqualTo(200);
            }
            child.process().destroy(); // Sends SIGTERM.
            child.awaitExit(Waits.LIMIT);
        }
    }

    private static int status(URI uri) throws IOException {
        return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
    }

    @Test
    void port_isUsedByTheFirstMember() {
        int free = Ports.free(1).get(0);

        try (EmbeddedEtcd cluster =
                CommandLine.parse("--port", Integer.toString(free)).start()) {
            assertThat(cluster.endpoints()).containsExactly(URI.create("http://127.0.0.1:" + free));
        }
    }

    @Test
    void tls_writesTheFilesThatAClientNeeds(@TempDir Path directory) throws Exception {
        Path files = directory.resolve("new");
        String[] arguments = {"--tls", files.toString(), "--client-cert-auth"};
        try (EmbeddedEtcd cluster = CommandLine.parse(arguments).start()) {
            URI version = cluster.endpoints().get(0).resolve("/version");
            assertThat(version).hasScheme("https");
            assertThat(PemClient.of(files).status(version)).isEqualTo(200);
            assertThatThrownBy(() -> PemClient.withoutCertificate(files).status(version))
                    .isInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> CommandLine.parse(arguments).start())
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("ca.pem already exists");
    }

    @Test
    void tls_withoutClientCertAuth_needsNoCertificate(@TempDir Path directory) throws Exception {
        try (EmbeddedEtcd cluster =
                CommandLine.parse("--tls", directory.toString()).start()) {
            URI version = cluster.endpoints().get(0).resolve("/version");
            assertThat(PemClient.withoutCertificate(directory).status(version)).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--halp | unknown option --halp",
                "--members | option --members requires a value",
                "--members many | option --members must be a number: \"many\"",
                "--members 0 | members must be at least 1: 0",
                "--port 65536 | port must be between 0 and 65535: 65536",
                "--tls | option --tls requires a value",
                "--client-cert-auth | option --client-cert-auth requires --tls",
            })
    void wrongCommandLine_isRefusedWithAReason(String args, String message) {
        assertThatThrownBy(() -> CommandLine.parse(args.split(" ", -1)).start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
