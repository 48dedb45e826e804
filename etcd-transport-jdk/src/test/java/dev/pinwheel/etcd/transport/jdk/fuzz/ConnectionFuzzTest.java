package dev.pinwheel.etcd.transport.jdk.fuzz;

import com.code_intelligence.jazzer.api.BugDetectors;
import com.code_intelligence.jazzer.api.SilentCloseable;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.testing.Sampled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fuzzes a whole connection. The input determines what the client and server do, but thread scheduling still varies
 * between runs.
 */
class ConnectionFuzzTest {
    private static final String HOST = "127.0.0.1";

    static IntStream seeds() {
        return IntStream.range(0, Sampled.count(20));
    }

    static Stream<byte[]> inputs() {
        return seeds().mapToObj(ConnectionFuzzTest::input);
    }

    private static byte[] input(int seed) {
        byte[] input = new byte[40 * seed];
        new Random(seed).nextBytes(input);
        return input;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Sampled.TAG)
    void legalServer_seesNoBrokenRule(int seed) throws IOException {
        try (ServerSocket listening = listen()) {
            legal(listening, input(seed));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Sampled.TAG)
    void brokenServer_endsEachCallOnce(int seed) throws IOException {
        try (ServerSocket listening = listen()) {
            broken(listening, input(seed));
        }
    }

    @MethodSource("inputs")
    @EnabledIfEnvironmentVariable(named = "JAZZER_FUZZ", matches = "1")
    @FuzzTest
    void fuzzLegalServer(byte[] input) throws IOException {
        try (ServerSocket listening = listen();
                SilentCloseable _ = allowOnly(listening)) {
            legal(listening, input);
        }
    }

    @MethodSource("inputs")
    @EnabledIfEnvironmentVariable(named = "JAZZER_FUZZ", matches = "1")
    @FuzzTest
    void fuzzBrokenServer(byte[] input) throws IOException {
        try (ServerSocket listening = listen();
                SilentCloseable _ = allowOnly(listening)) {
            broken(listening, input);
        }
    }

    /** Only the first connection is accepted. Later ones wait until the client is closed. */
    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 100, InetAddress.getAllByName(HOST)[0]);
    }

    /** Allows connections to this server only. Jazzer reports any other connection as a finding. */
    private static SilentCloseable allowOnly(ServerSocket listening) {
        return BugDetectors.allowNetworkConnections((_, port) -> port == listening.getLocalPort());
    }

    private static Client clientOf(ServerSocket listening) {
        return new Client(URI.create("http://" + HOST + ":" + listening.getLocalPort()));
    }

    private static void legal(ServerSocket listening, byte[] input) throws IOException {
        Choices choices = new Choices(input);
        LegalConversation conversation;
        try (Client client = clientOf(listening)) {
            LegalConversation.startCall(client, choices);
            try (Server server = new Server(listening, client.calls)) {
                conversation = new LegalConversation(choices, client, server);
                conversation.run();
            }
        }
        conversation.verify();
    }

    private static void broken(ServerSocket listening, byte[] input) throws IOException {
        BrokenConversation conversation;
        try (Client client = clientOf(listening)) {
            client.start(Headers.none(), 0, true, false);
            try (Server server = new Server(listening, client.calls)) {
                conversation = new BrokenConversation(new Choices(input), client, server);
                conversation.run();
            }
        }
        conversation.verify();
    }
}
