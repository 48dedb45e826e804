package dev.pinwheel.etcd.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/** A real etcd cluster on loopback. */
public final class RealEtcd implements AutoCloseable {
    /** A placeholder for use in etcd flags. It is replaced with each member's client URL. */
    public static final String CLIENT_URL = "{client-url}";

    private static final int ATTEMPTS = 3;
    private static final Duration MAX_START_TIME = Duration.ofSeconds(50);

    private final String program;
    private final Path dir;
    private final List<Member> members;
    private final PeerNetwork network;

    private RealEtcd(String program, Path dir, List<Member> members, PeerNetwork network) {
        this.program = program;
        this.dir = dir;
        this.members = members;
        this.network = network;
    }

    /** A single etcd process. */
    public static final class Member {
        private final ProcessBuilder command;
        private final URI endpoint;
        private final URI peer;
        private final PeerNetwork network;
        private Process process;

        private Member(ProcessBuilder command, URI endpoint, URI peer, PeerNetwork network) throws IOException {
            this.command = command;
            this.endpoint = endpoint;
            this.peer = peer;
            this.network = network;
            this.process = command.start();
        }

        public URI endpoint() {
            return endpoint;
        }

        /** Returns the member's advertised peer URL. */
        public URI peer() {
            return peer;
        }

        public boolean isAlive() {
            return process.isAlive();
        }

        public void kill() {
            process.destroyForcibly();
            process.onExit().join();
        }

        /** Shuts the member down gracefully with SIGTERM, and waits for it to exit. */
        public void terminate() {
            process.destroy();
            process.onExit().join();
        }

        /** Returns the member's mutable command line. Changes take effect at the next {@link #restart()}. */
        public List<String> command() {
            return command.command();
        }

        /** Starts the process again with its old data. */
        public void restart() {
            try {
                process = command.start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Sends SIGSTOP and waits until every thread has stopped, because they do not all stop at the same time. */
        public void pause() {
            Programs.signal(process, "STOP");
            Awaitility.await().ignoreExceptions().until(this::isStopped);
        }

        private boolean isStopped() throws IOException {
            Path threads = Path.of("/proc", Long.toString(process.pid()), "task");
            if (!Files.exists(threads)) {
                return true; // Thread states are available only on Linux.
            }
            try (Stream<Path> all = Files.list(threads)) {
                for (Path thread : all.toList()) {
                    if (!Files.readString(thread.resolve("stat")).contains(") T ")) {
                        return false;
                    }
                }
                return true;
            }
        }

        public void resume() {
            Programs.signal(process, "CONT");
        }

        /** Partitions the member from its peers. The cluster must have been started with {@link #startWithNetwork}. */
        public void isolate() {
            network.isolate(peer);
        }

        public void heal() {
            network.heal();
        }
    }

    /** Starts a cluster with the v2 API enabled. */
    public static RealEtcd startWithV2(int members, String... options) {
        String[] all =
                Stream.concat(Stream.of("--enable-v2"), Stream.of(options)).toArray(String[]::new);
        return startVersion(EtcdVersions.V2, members, all);
    }

    /** Starts a cluster that runs the given etcd version, such as 3.6. */
    public static RealEtcd startVersion(String version, int members, String... options) {
        return startProgram(Programs.require("etcd", version), members, false, options);
    }

    /** Starts a cluster whose members can be partitioned with {@link Member#isolate}. */
    public static RealEtcd startWithNetwork(String version, int members, String... options) {
        return startProgram(Programs.require("etcd", version), members, true, options);
    }

    /** Starts a single-member cluster from a snapshot. */
    public static RealEtcd restore(String version, Path snapshot) throws IOException, InterruptedException {
        String program = Programs.require("etcd", version);
        Path dir = Files.createTempDirectory("etcd");
        List<Integer> ports = Ports.free(2);
        URI peer = URI.create("http://127.0.0.1:" + ports.get(1));
        restoreData(version, snapshot, dir, peer);
        PeerNetwork network = new PeerNetwork();
        Member member = launch(program, dir, "m1", ports.get(0), peer, "m1=" + peer, network);
        RealEtcd etcd = new RealEtcd(program, dir, List.of(member), network);
        etcd.awaitReady();
        return etcd;
    }

    /** Restores this single-member cluster from a snapshot. Its URLs and cluster ID stay the same. */
    public void restartFrom(String version, Path snapshot, String... restoreOptions)
            throws IOException, InterruptedException {
        Member only = members.get(0);
        only.kill();
        delete(dir.resolve("m1"));
        restoreData(version, snapshot, dir, only.peer(), restoreOptions);
        only.restart();
        awaitReady();
    }

    private static void restoreData(String version, Path snapshot, Path dir, URI peer, String... options)
            throws IOException, InterruptedException {
        String tool = Programs.require(version.equals("3.4") ? "etcdctl" : "etcdutl", version);
        List<String> command = new ArrayList<>(List.of(
                tool,
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir=" + dir.resolve("m1"),
                "--name=m1",
                "--initial-cluster=m1=" + peer,
                "--initial-advertise-peer-urls=" + peer));
        command.addAll(List.of(options));
        Process restore = Programs.withoutEtcdVariables(new ProcessBuilder(command))
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("restore.log").toFile())
                .start();
        if (restore.waitFor() != 0) {
            throw new IllegalStateException("no restore: " + Files.readString(dir.resolve("restore.log")));
        }
    }

    /** Starts a new member, which must already have been added through the membership API. */
    public Member join(URI peer, String... options) throws IOException {
        StringBuilder cluster = new StringBuilder("joined=" + peer);
        for (int i = 0; i < members.size(); i++) {
            cluster.append(",m").append(i + 1).append('=').append(members.get(i).peer());
        }
        String all = cluster.toString();
        int port = Ports.free(1).get(0);
        String[] joining = Stream.concat(Stream.of("--initial-cluster-state=existing"), Stream.of(options))
                .toArray(String[]::new);
        Member joined = launch(program, dir, "joined", port, peer, all, network, joining);
        members.add(joined);
        return joined;
    }

    /** Starts a member without a proxy in front of its peer URL. */
    private static Member launch(
            String program,
            Path dir,
            String name,
            int port,
            URI peer,
            String cluster,
            PeerNetwork network,
            String... options)
            throws IOException {
        ProcessBuilder command = command(program, dir, name, port, peer.toString(), peer, cluster, options);
        return new Member(command, URI.create("http://127.0.0.1:" + port), peer, network);
    }

    private static RealEtcd startProgram(String program, int members, boolean hasNetwork, String... options) {
        for (int attempt = 1; ; attempt++) {
            RealEtcd etcd = launch(program, members, hasNetwork, options);
            try {
                etcd.awaitReady();
                return etcd;
            } catch (ConditionTimeoutException | TerminalFailureException notReady) {
                // Another process may have taken a port before etcd did.
                String logs = etcd.logs();
                etcd.close();
                if (attempt == ATTEMPTS) {
                    throw new IllegalStateException("etcd did not start:\n" + logs, notReady);
                }
            }
        }
    }

    public List<Member> members() {
        return members;
    }

    /** Returns the data directory of a member such as m1. */
    public Path dataOf(String member) {
        return dir.resolve(member);
    }

    public String[] endpoints() {
        return members.stream().map(member -> member.endpoint().toString()).toArray(String[]::new);
    }

    public Member member(URI endpoint) {
        return members.stream()
                .filter(member -> member.endpoint().equals(endpoint))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        members.forEach(Member::kill);
        network.close();
        delete(dir);
    }

    /** Deletes a directory with all its files. */
    public static void delete(Path dir) {
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RealEtcd launch(String program, int count, boolean hasNetwork, String... options) {
        try {
            Path dir = Files.createTempDirectory("etcd");
            List<Integer> ports = Ports.free(2 * count);
            PeerNetwork network = new PeerNetwork();
            List<URI> peers = ports.subList(count, 2 * count).stream()
                    .map(port -> URI.create("http://127.0.0.1:" + port))
                    .map(listening -> hasNetwork ? network.link(listening) : listening)
                    .toList();
            String cluster = IntStream.range(0, count)
                    .mapToObj(i -> "m" + (i + 1) + "=" + peers.get(i))
                    .collect(Collectors.joining(","));
            List<Member> members = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                String listening = "http://127.0.0.1:" + ports.get(count + i);
                ProcessBuilder command =
                        command(program, dir, "m" + (i + 1), ports.get(i), listening, peers.get(i), cluster, options);
                URI endpoint = URI.create("http://127.0.0.1:" + ports.get(i));
                members.add(new Member(command, endpoint, peers.get(i), network));
            }
            return new RealEtcd(program, dir, members, network);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ProcessBuilder command(
            String program,
            Path dir,
            String name,
            int clientPort,
            String listening,
            URI peer,
            String cluster,
            String... options) {
        String client = "http://127.0.0.1:" + clientPort;
        List<String> command = new ArrayList<>(List.of(
                program,
                "--name=" + name,
                "--data-dir=" + dir.resolve(name),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + listening,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=" + cluster,
                "--heartbeat-interval=50",
                "--election-timeout=500",
                "--bcrypt-cost=4",
                // Skip fsync for speed. The OS still flushes the data if etcd is killed.
                "--unsafe-no-fsync",
                // By default, etcd rejects membership changes until its members have been connected for 5 s.
                "--strict-reconfig-check=false"));
        // etcd uses the last value if an option is repeated.
        Stream.of(options).map(option -> option.replace(CLIENT_URL, client)).forEach(command::add);
        return Programs.withoutEtcdVariables(new ProcessBuilder(command))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        dir.resolve(name + ".log").toFile()));
    }

    /** Waits until every member is healthy. */
    public void awaitReady() {
        HttpClient http = HttpClient.newHttpClient();
        for (Member member : members) {
            Awaitility.await()
                    .atMost(MAX_START_TIME)
                    .pollInterval(Duration.ofMillis(20))
                    .failFast("etcd has ended", () -> !member.isAlive())
                    .ignoreExceptions()
                    .until(() -> isHealthy(http, member));
        }
    }

    private static boolean isHealthy(HttpClient http, Member member) throws IOException, InterruptedException {
        HttpRequest health = HttpRequest.newBuilder(member.endpoint().resolve("/health"))
                .timeout(Duration.ofSeconds(2))
                .build();
        return http.send(health, HttpResponse.BodyHandlers.ofString()).body().contains("true");
    }

    private String logs() {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.list(dir)) {
            for (Path log :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                text.append(Files.readString(log, UTF_8));
            }
        } catch (IOException e) {
            text.append(e);
        }
        return text.toString();
    }
}
