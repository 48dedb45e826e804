package dev.pinwheel.etcd.tests.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.condition.OS.WINDOWS;

import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the grep command in docs/migration/v2-to-v3.md finds every hidden key, in the form that {@code --hidden}
 * expects.
 */
@Tag("real-etcd")
@Tag("more-etcd")
@Timeout(300)
@DisabledOnOs(value = WINDOWS, disabledReason = "the search needs the tools of Unix")
class HiddenNamesTest {
    private static final List<String> KEYS = List.of(
            "/app/dns/web/a",
            "/app/not_hidden",
            "/app/dns/_dmarc",
            "/app/dns/_tcp/_http/a",
            "/app/1/_Grüße 2/a",
            "/app/_김",
            "/app/_이",
            "/app/_pinwheel-probe",
            "/_x/a");
    private static final List<String> HIDDEN = List.of(
            "/app/dns/_dmarc", "/app/dns/_tcp", "/app/dns/_tcp/_http", "/app/1/_Grüße 2", "/app/_김", "/app/_이", "/_x");

    /**
     * Simulates the en_US.UTF-8 locale, in which "sort -u" treats the two Korean names as duplicates. Few build
     * machines have that locale, so this replacement for sort drops non-ASCII bytes unless LC_ALL is C.
     */
    private static final String USERS_SHELL = """
            unset LC_ALL
            sort() {
                if [ "$(printenv LC_ALL)" = C ]; then cat; else LC_ALL=C tr -d '\\200-\\377'; fi | command sort "$@"
            }
            """;

    @TempDir
    private Path dir;

    @Test
    void search_findsTheNamesInTheLog() throws Exception {
        try (RealEtcd etcd = RealEtcd.startVersion(EtcdVersions.BEFORE_UPGRADE, 1, "--enable-v2")) {
            fill(etcd);

            assertThat(search(etcd.dataOf("m1"))).containsExactlyInAnyOrderElementsOf(HIDDEN);
        }
    }

    /** etcd purges old WAL files, so an old key's name may appear only in a snapshot. */
    @Test
    void search_findsTheNamesInASnapshot() throws Exception {
        try (RealEtcd etcd =
                RealEtcd.startVersion(EtcdVersions.BEFORE_UPGRADE, 1, "--enable-v2", "--snapshot-count=1")) {
            fill(etcd);
            Path snapshots = etcd.dataOf("m1").resolve("member/snap");

            Awaitility.await()
                    .atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> assertThat(search(snapshots)).containsAll(HIDDEN));
        }
    }

    private static void fill(RealEtcd etcd) {
        try (EtcdV2Client v2 = Clients.v2(etcd)) {
            KEYS.forEach(key -> v2.keys().set(key, "a value that is longer than 32 bytes, with /_ in it"));
            // Write two more keys, because the member takes a snapshot only after every second request.
            v2.keys().set("/later/1", "");
            v2.keys().set("/later/2", "");
        }
    }

    private List<String> search(Path data) throws Exception {
        String guide = Files.readString(Project.file("docs/migration/v2-to-v3.md"));
        String command = Stream.of(guide.split("```(sh)?", -1))
                .filter(block -> block.contains("grep -"))
                .findFirst()
                .orElseThrow()
                .replace("'DIR'", "\"$0\"");
        return Program.start(dir, List.of(Programs.require("bash"), "-c", USERS_SHELL + command, data.toString()))
                .expect(0)
                .lines()
                .toList();
    }
}
