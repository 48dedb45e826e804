package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** T3.11 and T5.7: cuts the connection at every byte of a response. */
public abstract class TruncationChapter {

    /** How the server frames the response that it cuts. */
    enum Response {
        WITH_LENGTH("Content-Length: 3\r\nA: b\r\n\r\n", "abc"),
        EMPTY("Content-Length: 0\r\nA: b\r\n\r\n", ""),
        IN_CHUNKS("A: b\r\nTransfer-Encoding: chunked\r\n\r\n", "3\r\nabc\r\n1;d=e\r\nf\r\n0\r\nC: d\r\n\r\n"),
        UNTIL_THE_CONNECTION_ENDS("A: b\r\n\r\n", "abc");

        final String head;
        final String body;

        Response(String fields, String body) {
            this.head = "HTTP/1.1 200 OK\r\n" + fields;
            this.body = body;
        }

        IntStream cutsInHead() {
            return IntStream.range(0, head.length());
        }

        IntStream cutsInBody() {
            return IntStream.range(head.length(), head.length() + body.length());
        }
    }

    /** The connection that the server ends. */
    enum ConnectionType {
        FRESH,
        REUSED,
        FRESH_TLS;

        String inWords() {
            return switch (this) {
                case FRESH -> "a new connection";
                case REUSED -> "a reused connection";
                case FRESH_TLS -> "a new TLS connection";
            };
        }

        RawServer serve(Script script, Fixture fixture) {
            return fixture.server(this == FRESH_TLS, script);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTY", "IN_CHUNKS", "UNTIL_THE_CONNECTION_ENDS"})
    @Certifies(Rule.T5_7)
    void headCutAfterAnyByte_failsWithConnectionLost(Response response, Fixture fixture) throws Exception {
        assertLost(response, response.cutsInHead(), true, ConnectionType.FRESH, fixture);
        assertLost(response, response.cutsInHead(), false, ConnectionType.FRESH, fixture);
        assertLost(response, response.cutsInHead(), false, ConnectionType.REUSED, fixture);
    }

    @Test
    @Certifies(Rule.T5_7)
    void headCutAfterAnyByteOverTls_failsWithConnectionLost(Fixture fixture) throws Exception {
        assertLost(Response.EMPTY, Response.EMPTY.cutsInHead(), false, ConnectionType.FRESH_TLS, fixture);
    }

    @ParameterizedTest
    @EnumSource(names = {"WITH_LENGTH", "IN_CHUNKS"})
    @Certifies(Rule.T3_11)
    void bodyCutAfterAnyByte_failsWithConnectionLost(Response response, Fixture fixture) throws Exception {
        assertLost(response, response.cutsInBody(), true, ConnectionType.FRESH, fixture);
        assertLost(response, response.cutsInBody(), false, ConnectionType.FRESH, fixture);
        assertLost(response, response.cutsInBody(), false, ConnectionType.REUSED, fixture);
        assertLost(response, response.cutsInBody(), false, ConnectionType.FRESH_TLS, fixture);
        assertLost(response, response.cutsInBody(), true, ConnectionType.FRESH_TLS, fixture);
    }

    /** Without Content-Length or chunked encoding, FIN is the normal end of the body, but RST is still a failure. */
    @Test
    @Certifies(Rule.T3_11)
    void resetInBodyWithoutLength_failsWithConnectionLost(Fixture fixture) throws Exception {
        Response response = Response.UNTIL_THE_CONNECTION_ENDS;
        assertLost(response, response.cutsInBody(), true, ConnectionType.FRESH, fixture);
    }

    private static void assertLost(
            Response response, IntStream cuts, boolean reset, ConnectionType type, Fixture fixture) throws Exception {
        RawServer server = type.serve(cutting(response.head + response.body, reset), fixture);
        Transport transport = fixture.transportTo(server);
        Map<Integer, RecordingListener> exchanges = new TreeMap<>();
        for (int cut : cuts.toArray()) {
            if (type == ConnectionType.REUSED) {
                fixture.execute(transport, get(server.uri("/warm")))
                        .as("a warm-up request")
                        .awaitBody();
            }
            RecordingListener exchange = fixture.execute(transport, get(server.uri("/" + cut)))
                    .as("a response that the server cuts off after " + cut + " bytes");
            if (type == ConnectionType.REUSED) {
                exchange.awaitEnd();
            }
            exchanges.put(cut, exchange);
        }
        Map<String, String> wrong = new TreeMap<>();
        for (Map.Entry<Integer, RecordingListener> exchange : exchanges.entrySet()) {
            String end = endOf(exchange.getValue());
            if (!end.equals(Kind.CONNECTION_LOST.name())) {
                wrong.merge(end, exchange.getKey().toString(), (some, more) -> some + ", " + more);
            }
        }
        expect(
                wrong.isEmpty(),
                "expected kind CONNECTION_LOST when the server closes " + type.inWords() + " with "
                        + (reset ? "RST" : "FIN")
                        + " partway through a response, but got " + describeCuts(wrong)
                        + ". The full response would have been \""
                        + (response.head + response.body).replace("\r\n", "\\r\\n") + "\"");
    }

    private static String describeCuts(Map<String, String> cutsByResult) {
        return cutsByResult.entrySet().stream()
                .map(cuts -> cuts.getKey() + " when it closed after " + cuts.getValue() + " bytes")
                .collect(Collectors.joining(", and "));
    }

    private static String endOf(RecordingListener listener) throws InterruptedException {
        listener.awaitEnd();
        return listener.signals().contains(Signal.COMPLETE)
                ? "onComplete"
                : listener.awaitFailure().kind().name();
    }

    /** Responds normally to "/warm". For a path such as "/12", sends only that many bytes of the response. */
    private static Script cutting(String response, boolean reset) {
        return connection -> {
            String path = connection.readRequest().target();
            while (path.equals("/warm")) {
                connection.write(ok("warm"));
                path = connection.readRequest().target();
            }
            connection.write(response.substring(0, Integer.parseInt(path.substring(1))));
            if (reset) {
                connection.reset();
            }
        };
    }
}
