package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.migrate.command.OutputSamples;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * The client's error messages suggest Java methods, and the command rewrites them to suggest command-line options.
 * These tests use real client errors, so they fail if a message is reworded. {@link TlsAdviceTest} covers TLS failures.
 */
class OptionNamesTest extends WithCluster {
    private static final Duration SHORT = Duration.ofMillis(300);

    @Test
    void userInAnEndpoint_namesTheOptions() {
        URI endpoint = URI.create("http://me:secret@" + etcd.endpoints().get(0).getAuthority());

        assertThat(new Command(endpoint, "--check-upgrade").output())
                .contains("pass --user and --password-file")
                .doesNotContain("credentials(");
    }

    @Test
    void missingOrWrongLogin_namesTheOptions(@TempDir Path dir) throws IOException {
        set("a=1");
        v3.auth().users().add("root", "secret");
        v3.auth().roles().add("root");
        v3.auth().users().grant("root", "root");
        v3.auth().enable();
        Path password = Files.writeString(dir.resolve("password"), "wrong");

        assertThat(run("--from=/app").output()).contains("Set --to-user").doesNotContain("credentials");
        assertThat(run("--from=/app", "--to-user=root", "--to-password-file=" + password)
                        .output())
                .contains("Check --to-user")
                .doesNotContain("credentials");
    }

    @Test
    void conditionalWriteInDoubt_doesNotSuggestExactlyOnce() {
        kv.put("k", "old");
        KeyValue read = kv.get("k").orElseThrow();
        etcd.faults().next(1).matching(Requests.path("/etcdserverpb.KV/Txn")).inject(Fault.resetAfterApplying());

        String failure = failureOf(() -> kv.putIfUnchanged(read, "new"));

        assertRewritten(failure, "exactlyOnce", "may have been applied");
    }

    @Test
    void oversizedTransaction_doesNotMentionExactlyOnce() {
        List<Put> puts =
                IntStream.range(0, 129).mapToObj(i -> Put.of("k" + i, "v")).toList();

        assertRewritten(failureOf(() -> kv.commit(Txn.when().then(puts))), "exactlyOnce", "--max-txn-ops");
    }

    @Test
    void oversizedResponse_suggestsSmallerDirectories() {
        set("a=" + "x".repeat(2_000));
        try (EtcdV2Client client = builder().bodyLimit(1_000).build()) {
            assertRewritten(failureOf(() -> client.keys().get("/app/a")), "builder", "migrate smaller directories");
        }
    }

    @Test
    void queuedCall_doesNotMentionMaxConcurrentCalls() {
        try (EtcdV2Client client = builder().maxConcurrentCalls(1).build()) {
            stallWrites();
            var _ = client.async().keys().set("/first", "v");

            assertRewritten(failureOfWrite(client.withDeadline(SHORT)), "maxConcurrentCalls", "behind other calls");
        }
    }

    @Test
    void responseTimeout_namesTheOption() {
        try (EtcdV2Client client =
                builder().responseTimeout(SHORT).startupTimeout(SHORT).build()) {
            stallWrites();

            assertRewritten(failureOfWrite(client), "responseTimeout", "(see --timeout)");
        }
    }

    @Test
    void startupTimeout_namesTheOption() {
        etcd.faults().always().inject(Fault.stallBeforeHead());
        try (EtcdV2Client client = builder()
                .responseTimeout(SHORT.dividedBy(2))
                .startupTimeout(SHORT)
                .build()) {
            assertRewritten(failureOfWrite(client), "startupTimeout", "(see --timeout)");
        }
    }

    @Test
    void attemptThatUsesUpItsShareOfTheDeadline_namesTheOption() {
        Queue<String> reasons = new ConcurrentLinkedQueue<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void attemptFailed(EndpointEvent event) {
                reasons.add(event.reason());
            }
        };
        try (EmbeddedEtcd pair = EmbeddedEtcd.start(2);
                EtcdV2Client client = builder().endpoints(pair.endpoints()).build()) {
            client.keys().set("/k", "v");
            pair.faults().always().matching(Requests.path("/v2/keys/k")).inject(Fault.stallBeforeHead());

            client.addListener(listener);
            failureOf(() -> client.withDeadline(SHORT.multipliedBy(2)).keys().get("/k"));

            eventually(() -> assertThat(reasons).isNotEmpty());
            assertRewritten(reasons.remove(), "see deadline", "(see --timeout)");
        }
    }

    private EtcdV2Client.Builder builder() {
        return EtcdV2Client.builder()
                .endpoints(etcd.endpoints())
                .responseTimeout(LIMIT)
                .livenessProbeAfter(Duration.ZERO);
    }

    private void stallWrites() {
        etcd.faults().always().matching(Requests.method("PUT")).inject(Fault.stallBeforeHead());
    }

    private static String failureOfWrite(EtcdV2Client client) {
        return failureOf(() -> client.keys().set("/k", "v"));
    }

    /**
     * Asserts that the command rewrites the advice. Also checks that the original message contains that advice, so that
     * the test cannot pass vacuously.
     */
    private static void assertRewritten(String failure, String removed, String expected) {
        assertThat(failure).contains(removed);
        assertThat(printed(failure)).contains(expected).doesNotContain(removed);
    }

    static String failureOf(Executable call) {
        return String.valueOf(assertThrows(EtcdException.class, call).getMessage());
    }

    /** Returns what the command prints while the migration is blocked by the given failure. */
    static String printed(String failure) {
        return OutputSamples.progressAndSummary(Progress.START.withProblem(Optional.of(failure)));
    }
}
