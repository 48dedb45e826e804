package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.GrpcStream;
import dev.pinwheel.etcd.internal.v3.GrpcStream.End;
import dev.pinwheel.etcd.internal.v3.GrpcStreams;
import dev.pinwheel.etcd.spi.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests long-lived gRPC streams: message delivery, backpressure, auth tokens and error handling. */
class GrpcStreamTest {
    private static final byte[] TOKEN = "\0\0\0\0\7\022\005token".getBytes(ISO_8859_1);
    private static final byte[] HELLO = {0, 0, 0, 0, 1, 42};

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final Received received = new Received();
    private final List<V3Client> clients = new ArrayList<>();

    @AfterEach
    void close() {
        clients.forEach(V3Client::close);
    }

    private GrpcStreams streams(UnaryOperator<V3ClientBuilder> options) {
        V3Client client =
                (V3Client) options.apply((V3ClientBuilder) etcd.builder()).build();
        clients.add(client);
        return client.parts().streams();
    }

    private GrpcStream open(GrpcStreams streams) {
        GrpcStream stream =
                streams.open(streams.endpoints().get(0), GrpcCalls.stream("Watch/Watch", "the watches"), received);
        stream.send(HELLO);
        return stream;
    }

    @Test
    void messages_areDeliveredOnlyAsPartsAreFetched() throws InterruptedException {
        GrpcStream stream = open(streams(any -> any));
        ScriptedStream server = etcd.transport().stream();
        assertThat(server.request().uri()).hasToString("http://a:1/etcdserverpb.Watch/Watch");
        assertThat(server.request().headers().first("hasleader")).contains("true");
        assertThat(server.received()).containsExactly(42);

        server.send(new byte[] {1}, new byte[] {2}).send(new byte[] {3});
        assertThat(received.messages.staysEmpty()).isTrue();
        stream.fetch(1);
        assertThat(received.message()).containsExactly(1);
        assertThat(received.message()).containsExactly(2);
        assertThat(received.messages.staysEmpty()).isTrue();
        server.end(0, "");
        stream.fetch(1);
        assertThat(received.message()).containsExactly(3);
        assertThat(received.end().kind()).isEqualTo(End.Kind.COMPLETED);
    }

    @Test // F14
    void lostStream_isFollowedByOneAtTheNextEndpoint() throws InterruptedException {
        GrpcStreams streams = streams(any -> any);
        open(streams).fetch(1);
        etcd.transport().stream().send(new byte[] {1}).lose();
        assertThat(received.end().kind()).isEqualTo(End.Kind.LOST);
        assertThat(open(streams).endpoint()).hasToString("http://b:1");
        assertThat(clients.get(0).endpoints().get(0))
                .as("calls have other connections")
                .hasToString("http://a:1");
    }

    @Test // A proxy ends the stream with "context canceled" after the client half-closes it.
    void finishedStream_doesNotMoveTheNextOnes() throws InterruptedException {
        GrpcStreams streams = streams(any -> any);
        GrpcStream stream = open(streams);
        stream.fetch(1);
        stream.finish();
        etcd.transport().stream().end(1, "context canceled");
        assertThat(received.end().kind()).isEqualTo(End.Kind.LOST);
        assertThat(open(streams).endpoint()).hasToString("http://a:1");
    }

    @Test // K4
    void refusedToken_isReplacedForTheNextStream() throws InterruptedException {
        etcd.then(_ -> new Reaction.Grpc(TOKEN, Headers.of("grpc-status", "0")));
        GrpcStreams streams = streams(builder -> (V3ClientBuilder) builder.credentials("ann:1", "secret"));
        open(streams).fetch(1);
        etcd.transport().stream().end(16, "etcdserver: invalid auth token");
        assertThat(received.end().kind()).isEqualTo(End.Kind.LOST);
        open(streams);
        assertThat(etcd.transport().stream().request().headers().first("Authorization"))
                .contains("token");
    }

    @ParameterizedTest
    @CsvSource({
        "7, etcdserver: permission denied, REFUSED",
        "3, etcdserver: user name is empty, REFUSED", // The client has no credentials to log in with.
        "14, etcdserver: no leader, LOST",
        "3, etcdserver: revision of auth store is old, LOST",
        "13, stream terminated by RST_STREAM, LOST",
        "12, unknown service etcdserverpb.Watch, LOST",
    })
    void end_saysWhetherAnotherStreamMayWork(int code, String text, End.Kind kind) throws InterruptedException {
        open(streams(any -> any)).fetch(1);
        etcd.transport().stream().end(code, text);
        End end = received.end();
        assertThat(end.kind()).isEqualTo(kind);
        assertThat(end.exception().get()).hasMessageContainingAll("the watches", "http://a:1");
    }

    @Test
    void refusalInAMessage_isExplained() throws InterruptedException {
        GrpcStream stream = open(streams(any -> any));
        Inbox<End> ends = new Inbox<>(runtime());
        stream.explain("rpc error: code = PermissionDenied desc = etcdserver: permission denied", "a watch", ends::add);
        assertThat(ends.expect("end").exception().get())
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("etcdserver: permission denied (code 7)");
    }

    @Test // TC5
    void messageAboveTheLimit_endsTheStream() throws InterruptedException {
        open(streams(builder -> (V3ClientBuilder) builder.bodyLimit(10))).fetch(1);
        ScriptedStream server = etcd.transport().stream().send(new byte[11]);
        assertThat(received.end().exception().get())
                .isInstanceOf(InvalidResponseException.class)
                .hasMessageContaining("exceeds the limit of 10");
        assertThat(server.awaitCancelled()).isTrue();
    }

    private static final class Received implements GrpcStream.Listener {
        private final Inbox<byte[]> messages = new Inbox<>(runtime());
        private final Inbox<End> ends = new Inbox<>(runtime());

        @Override
        public void received(byte[] message) {
            messages.add(message);
        }

        @Override
        public void ended(End end) {
            ends.add(end);
        }

        byte[] message() throws InterruptedException {
            return messages.expect("message");
        }

        End end() throws InterruptedException {
            return ends.expect("end");
        }
    }
}
