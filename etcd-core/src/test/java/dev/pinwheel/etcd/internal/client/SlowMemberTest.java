package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members, lines and processes that are slow, and must not be taken for dead (F11, F13, F15). */
class SlowMemberTest {
    private static final String[] ABC = {"http://a:1", "http://b:1", "http://c:1"};
    private static final byte[] TOKEN = {0, 0, 0, 0, 3, 2 << 3 | 2, 1, 't'};

    private final FakeMember member = new FakeMember();
    private final List<String> suspects = new CopyOnWriteArrayList<>();
    private volatile BiFunction<String, HttpRequest, Reaction> servers = (host, request) -> member.apply(request);
    private final FakeNetwork network = new FakeNetwork(host -> request -> servers.apply(host, request));
    private Duration lineIsFreeAt = Duration.ZERO;

    @ParameterizedTest
    @CsvSource({"300", "1000", "4000"})
    void slowLogin_atABusyMember_isSentOnce(int millisOfAProbe) {
        servers = (host, request) -> {
            boolean isBusy = sent("Authenticate") > 0 && elapsed().toSeconds() < 30;
            return isBusy && !FakeMember.is(request, "Authenticate")
                    ? new Reaction.Late(ofMillis(millisOfAProbe), member.apply(request))
                    : withLogin(request, ofSeconds(10));
        };
        try (EtcdClient client = builder("http://a:1")
                .credentials("ann", "secret")
                .deadline(ofSeconds(40))
                .build()) {
            client.kv().get("k");
        }
        assertThat(sent("Authenticate")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void lostLogin_whileProbesAreQuick_isRepeatedInTime(int endpoints) {
        servers = (host, request) ->
                FakeMember.is(request, "Authenticate") && elapsed().toSeconds() < 1
                        ? silence()
                        : withLogin(request, Duration.ZERO);
        try (EtcdClient client = builder(Arrays.copyOf(ABC, endpoints))
                .credentials("ann", "secret")
                .build()) {
            client.kv().get("k");

            assertThat(elapsed()).isBetween(ofSeconds(5), ofSeconds(6));
        }
        assertThat(sent("Authenticate")).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void slowLogin_whenTheLoadHasJustEnded_isSentOnce(int endpoints) {
        try (EtcdClient client = warm(builder(Arrays.copyOf(ABC, endpoints)).credentials("ann", "secret"))) {
            servers = (host, request) ->
                    withLogin(request, ofSeconds(9), ofMillis(elapsed().toSeconds() < 7 ? 300 : 0));

            client.kv().get("k");
        }
        assertThat(sent("Authenticate")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void slowLogin_duringADownload_isSentOnce(int endpoints) {
        try (EtcdClient client = warm(builder(Arrays.copyOf(ABC, endpoints)).credentials("ann", "secret"))) {
            beginDownload(client);
            servers = (host, request) -> withLogin(request, ofSeconds(8), ofSeconds(1));

            client.kv().get("k");
        }
        assertThat(sent("Authenticate")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void lostLogin_duringADownload_isRepeatedInTime(int endpoints) {
        try (EtcdClient client = warm(builder(Arrays.copyOf(ABC, endpoints)).credentials("ann", "secret"))) {
            beginDownload(client);
            servers = (host, request) -> withLogin(request, ofSeconds(elapsed().toSeconds() < 1 ? 90 : 0));

            client.kv().get("k");
        }
        assertThat(sent("Authenticate")).isEqualTo(2);
    }

    @Test
    void slowLogin_whileProbesAreQuick_isRepeatedOnlyOnce() {
        servers = (host, request) -> withLogin(request, ofSeconds(30));
        try (EtcdClient client = builder(ABC)
                .credentials("ann", "secret")
                .deadline(ofSeconds(40))
                .build()) {
            assertTakes(35_250, () -> client.kv().get("k"));
        }
        assertThat(sent("Authenticate")).isEqualTo(2);
    }

    @Test
    void call_thatJoinsAFailingLogin_getsItsOwn() {
        servers = (host, request) -> withLogin(request, elapsed().toSeconds() > 10 ? Duration.ZERO : ofSeconds(90));
        try (EtcdClient client =
                builder("http://a:1").credentials("ann", "secret").build()) {
            assertThatThrownBy(() -> client.withDeadline(ofSeconds(58)).kv().get("k"))
                    .isInstanceOf(DeadlineExceededException.class);

            assertTakes(2_000, () -> client.kv().get("k"));
        }
        assertThat(sent("Authenticate")).isEqualTo(3);
    }

    @Test
    void login_atAStoppedMember_movesOn() {
        servers = (host, request) -> {
            if (FakeMember.is(request, "Authenticate")) {
                member.hangs = true;
            }
            return host.equals("a") && member.hangs ? silence() : withLogin(request, Duration.ZERO);
        };
        try (EtcdClient client =
                builder("http://a:1", "http://b:1").credentials("ann", "secret").build()) {
            pass(ofSeconds(1));
            join(client.async().kv().get("k"), ofSeconds(3));
        }
        assertThat(sent("Authenticate")).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"0", "30"})
    void login_withALongResponseTimeout_leavesAStoppedMember(int seconds) {
        try (EtcdClient client = warm(builder(ABC).credentials("ann", "secret").responseTimeout(ofSeconds(seconds)))) {
            failAtTheLogin(request -> true);

            assertTakes(2_350, () -> client.kv().get("k"));
        }
    }

    @Test
    void login_atAMemberThatIsCutOff_movesOn() {
        try (EtcdClient client = warm(builder(ABC).credentials("ann", "secret"))) {
            failAtTheLogin(request -> request.headers().first("hasleader").isPresent());

            assertTakes(2_350, () -> client.kv().get("k"));
        }
    }

    @Test
    void callThatWaitsForTheLogin_namesItAndTheOption() {
        servers = (host, request) -> withLogin(request, ofSeconds(8));
        try (EtcdClient client =
                builder("http://a:1").credentials("ann", "secret").build()) {
            assertThatThrownBy(() -> client.withDeadline(ofSeconds(3)).kv().get("k"))
                    .isInstanceOf(DeadlineExceededException.class)
                    .hasMessageEndingWith("the server wanted a login, which has not ended (see deadline)");
        }
    }

    @Test
    void responseTimeoutOfTheUser_endsALogin_andSaysSo() {
        servers = (host, request) -> withLogin(request, ofSeconds(8));
        EtcdClient.Builder builder = builder("http://a:1").responseTimeout(ofSeconds(1));
        try (EtcdClient client = builder.credentials("ann", "secret").build()) {
            assertTakes(
                    1_000,
                    () -> assertThatThrownBy(() -> client.kv().get("k"))
                            .hasMessageContaining("during the login: no response head within 1 s")
                            .hasMessageContaining("(see responseTimeout)"));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1000000, 3", "200, 100000, 50"})
    void slowUploads_succeed(int count, int bytes, int megabits) {
        try (EtcdClient client = warm(builder(ABC))) {
            servers = (host, request) -> host.equals("a") ? behindUploads(request, megabits) : member.apply(request);
            String value = "x".repeat(bytes);
            Stream.generate(() -> client.async().kv().put("k", value))
                    .limit(count)
                    .toList()
                    .forEach(VirtualTime::join);
        }
        assertThat(sent("Put")).isEqualTo(count);
        assertThat(suspects).isEmpty();
        assertThat(network.connections()).isEqualTo(3);
    }

    @Test
    void smallRead_behindUploadsToAStoppedMember_movesOn() {
        try (EtcdClient client = warm(builder(ABC))) {
            servers = (host, request) -> host.equals("a") ? silence() : member.apply(request);
            CompletableFuture<?> upload = client.async().kv().put("k", "x".repeat(1_000_000));
            pass(ofMillis(10));

            assertTakes(2_000, () -> client.withDeadline(ofSeconds(4)).kv().get("k"));
            assertThat(upload).isNotDone();
        }
    }

    @Test
    void callsThatNeedMoreThanTheirShare_succeed() {
        try (EtcdClient client = warm(builder(ABC))) {
            servers = (host, request) -> new Reaction.Late(ofMillis(400), member.apply(request));
            for (int i = 0; i < 3; i++) {
                assertTakes(400, () -> client.withDeadline(ofSeconds(1)).kv().get("k"));
            }
        }
        assertThat(suspects).isEmpty();
    }

    @Test
    void shortDeadline_staysIfOthersAreOnlyALittleQuicker() {
        Random random = new Random(1);
        try (EtcdClient client = warm(builder(ABC))) {
            servers = (host, request) -> new Reaction.Late(ofMillis(300 + random.nextInt(301)), member.apply(request));

            for (int i = 0; i < 50; i++) {
                client.withDeadline(ofSeconds(1)).kv().get("wanted");
                pass(ofMillis(random.nextInt(301)));
            }
        }
        assertThat(network.transport().sent()).filteredOn(SlowMemberTest::isGet).hasSize(50);
        assertThat(suspects).isEmpty();
    }

    @Test
    void stoppedMember_afterASlowPeriod_isLeftAsSoonAsEver() {
        try (EtcdClient client = warm(builder(ABC))) {
            servers = (host, request) -> new Reaction.Late(ofMillis(1_500), member.apply(request));
            for (int i = 0; i < 10; i++) {
                client.kv().get("k");
            }
            pass(ofSeconds(5));
            servers = (host, request) -> host.equals("a") ? silence() : member.apply(request);

            assertTakes(750, () -> client.kv().get("k"));
        }
    }

    @Test
    void shortDeadline_getsPastAStoppedMember_inItsShare() {
        try (EtcdClient client = warm(builder(ABC))) {
            servers = (host, request) -> host.equals("a") ? silence() : member.apply(request);
            assertTakes(167, () -> client.withDeadline(ofMillis(500)).kv().get("k"));
        }
    }

    @Test
    void pauseOfTheProcess_responsesInTheSocketCount() {
        try (EtcdClient client = warm(builder(ABC))) {
            servers = (host, request) -> new Reaction.Late(ofMillis(600), member.apply(request));
            CompletableFuture<?> put = client.async().kv().put("k", "v");
            CompletableFuture<?> get = client.async().kv().get("k");
            pass(ofMillis(300));
            VirtualTime.current().standStill(ofMillis(2_500));
            assertTakes(0, () -> join(CompletableFuture.allOf(put, get)));
            pass(ofSeconds(3));
        }
        assertThat(suspects).isEmpty();
        assertThat(network.connections()).isEqualTo(3);
    }

    @Test
    void lostRead_whileProbesSucceed_movesOnAfterTwoSeconds() {
        try (EtcdClient client = warm(builder(ABC))) {
            servers = (host, request) -> host.equals("a") && isGet(request) ? silence() : member.apply(request);
            assertTakes(2_000, () -> client.kv().get("wanted"));
        }
    }

    @Test
    void slowRead_atTheOnlyEndpoint_usesItsDeadline() {
        try (EtcdClient client = warm(builder("http://a:1"))) {
            servers = (host, request) -> new Reaction.Late(ofSeconds(isGet(request) ? 7 : 0), member.apply(request));
            assertTakes(7_000, () -> client.kv().get("wanted"));
        }
    }

    @Test
    void lastAttempt_atAStoppedMember_returnsToOneThatRecovers() {
        try (EtcdClient client = warm(builder("http://a:1", "http://b:1"))) {
            Duration recovery = elapsed().plusSeconds(3);
            servers = (host, request) -> {
                member.refusal = elapsed().compareTo(recovery) < 0 ? "etcdserver: no leader" : "";
                return host.equals("b") ? silence() : member.apply(request);
            };
            join(client.async().kv().get("k"), ofMillis(3_500));
        }
    }

    @Test // F3.2
    void longElection_isAwaited_onlyWithADeadlineOfTheUser() {
        try (EtcdClient client = warm(builder(ABC))) {
            member.refusal = "etcdserver: no leader";
            assertTakes(
                    2_000, () -> assertThatThrownBy(() -> client.kv().get("k")).isInstanceOf(ClusterException.class));

            long before = sent("Range");
            CompletableFuture<?> patient =
                    client.withDeadline(ofSeconds(30)).async().kv().get("k");
            pass(ofSeconds(10));
            assertThat(sent("Range") - before).as("a back-off").isLessThan(120);
            member.refusal = "";
            join(patient, ofMillis(1_200));
        }
    }

    @Test // F3.2
    void followersThatHoldAReadBack_getItAgain() {
        try (EtcdClient client = warm(builder(ABC).deadline(ofSeconds(30)))) {
            Duration elected = elapsed().plusSeconds(7);
            servers = (host, request) -> {
                boolean isHeld = FakeMember.is(request, "Range") && elapsed().compareTo(elected) < 0;
                return host.equals("c") ? ScriptedTransport.refuse() : isHeld ? silence() : member.apply(request);
            };
            join(client.async().kv().get("k"), ofSeconds(10));
        }
    }

    @Test // F3.2
    void electionThatOutlastsTheDeadline_namesEachFailure() {
        try (EtcdClient client = warm(builder(ABC).deadline(ofSeconds(30)))) {
            member.refusal = "etcdserver: no leader";
            assertThatThrownBy(() -> client.kv().put("k", "v"))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("no leader");
            assertThat(elapsed()).isBetween(ofSeconds(29), ofSeconds(31));
        }
    }

    private EtcdClient.Builder builder(String... endpoints) {
        return network.client(endpoints).listener(new ClientListener() {
            @Override
            public void endpointSuspected(EndpointEvent event) {
                suspects.add(event.endpoint() + " " + event.reason());
            }
        });
    }

    private static EtcdClient warm(EtcdClient.Builder builder) {
        EtcdClient client = builder.build();
        client.kv().get("k");
        pass(ofMillis(10));
        return client;
    }

    /** Lets all members want a login. Once it has reached the first one, that leaves some requests unanswered. */
    private void failAtTheLogin(Predicate<HttpRequest> isUnanswered) {
        AtomicBoolean hasFailed = new AtomicBoolean();
        servers = (host, request) -> {
            hasFailed.compareAndSet(false, FakeMember.is(request, "Authenticate"));
            return host.equals("a") && hasFailed.get() && isUnanswered.test(request)
                    ? silence()
                    : withLogin(request, Duration.ZERO);
        };
    }

    private long sent(String method) {
        return network.transport().sent().stream()
                .filter(request -> FakeMember.is(request, method))
                .count();
    }

    private static boolean isGet(HttpRequest request) {
        return new String(request.body().orElseThrow(), StandardCharsets.ISO_8859_1).contains("wanted");
    }

    /** Starts a read whose response trickles in for 20 s. */
    private void beginDownload(EtcdClient client) {
        List<String> pieces = Stream.concat(
                        Stream.of("\0\0\0\1\0"), Stream.generate(() -> "x").limit(200))
                .toList();
        servers = (host, request) ->
                new Reaction.Drip(Headers.of("content-type", "application/grpc"), pieces, ofMillis(100), false, 200);
        var unused = client.withDeadline(ofSeconds(30)).async().kv().get("large");
        pass(ofMillis(200));
    }

    /** From the first login on, the member needs {@code probeTime} for each other request without a token. */
    private Reaction withLogin(HttpRequest request, Duration time, Duration probeTime) {
        boolean isProbe = sent("Authenticate") > 0
                && !FakeMember.is(request, "Authenticate")
                && request.headers().first("token").isEmpty();
        return isProbe ? new Reaction.Late(probeTime, member.apply(request)) : withLogin(request, time);
    }

    private static Reaction withLogin(HttpRequest request, Duration time) {
        if (FakeMember.is(request, "Authenticate")) {
            return new Reaction.Late(time, new Reaction.Grpc(TOKEN, Headers.of("grpc-status", "0")));
        }
        return request.headers().first("token").isPresent()
                ? new FakeMember().apply(request)
                : grpcError(3, "etcdserver: user name is empty");
    }

    /** All requests share one line, and take it one after the other. */
    private Reaction behindUploads(HttpRequest request, int megabits) {
        Duration start = lineIsFreeAt.compareTo(elapsed()) > 0 ? lineIsFreeAt : elapsed();
        lineIsFreeAt = start.plusNanos(request.body().orElseThrow().length * 8_000L / megabits);
        return new Reaction.Late(lineIsFreeAt.minus(elapsed()), member.apply(request));
    }
}
