package dev.pinwheel.etcd.embedded.wire.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.request.Headers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestParserTest {
    private static final int MAX_LINE = 40;
    private static final int MAX_HEAD = 200;
    private static final int MAX_BODY = 12;
    private static final String HOST = "Host: x\r\n";

    @Test
    void request_isNotDecoded() {
        List<ParseResult> result = parse(String.join(
                "\r\n",
                "PUT /caf\u00c3\u00a9?a=%zz&& HTTP/1.1",
                "Host: x",
                "x-A:  1 ",
                "X-a: 2",
                "Content-Length: 3",
                "",
                "\u0000\u00ffz"));

        assertThat(result)
                .containsExactly(new ParseResult.Complete(new ServerRequest(
                        "PUT",
                        "/caf\u00c3\u00a9?a=%zz&&",
                        HttpVersion.HTTP_1_1,
                        new Headers(List.of(
                                new Header("Host", "x"),
                                new Header("x-A", "1"),
                                new Header("X-a", "2"),
                                new Header("Content-Length", "3"))),
                        "\u0000\u00ffz")));
    }

    @Test
    void pipelinedRequests_areParsedOneByOne() {
        String first = "GET /a HTTP/1.1\r\n" + HOST + "\r\n";
        String second = "PUT /b HTTP/1.1\r\n" + HOST + "Content-Length: 1\r\n\r\nx";

        assertThat(targets(parse(first + second + first))).containsExactly("/a", "/b", "/a");
    }

    @Test
    void lineWithoutCarriageReturn_isAccepted() {
        assertThat(targets(parse("GET /a HTTP/1.1\nHost: x\n\n"))).containsExactly("/a");
    }

    @Test
    void http10_needsNoHost() {
        assertThat(targets(parse("GET /a HTTP/1.0\r\n\r\n"))).containsExactly("/a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "5\r\nvalue\r\n1\r\n=\r\n0\r\n\r\n",
                "6;ext=1\r\nvalue=\r\n000\r\nTrailer: t\r\n\r\n",
                "6\nvalue=\n0\n\n"
            })
    void chunks_areJoined(String chunks) {
        List<ParseResult> result = parse("PUT /a HTTP/1.1\r\n" + HOST + "Transfer-Encoding: chunked\r\n\r\n" + chunks);

        assertThat(bodies(result)).containsExactly("value=");
    }

    @ParameterizedTest
    @CsvSource({"x~, ''", "' 1~', ''", "-1~, ''", "2~ab~x~, ab", "1~ab~, a", "fffffffffffffffff~, ''"})
    void malformedChunks_areABodyError(String chunks, String body) {
        assertBodyError(chunks.replace("~", "\r\n"), body);
    }

    @Test
    void tooLongChunkLine_isABodyError() {
        assertBodyError("1;" + "x".repeat(5_000), "");
    }

    @Test
    void chunkSizeWithoutDigits_isZero() {
        String head = "PUT /a HTTP/1.1\r\n" + HOST + "Transfer-Encoding: chunked\r\n\r\n";

        assertThat(bodies(parse(head + "1\r\na\r\n\r\n\r\n"))).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "G{T /a HTTP/1.1\r\n",
                "GET /a\u0001 HTTP/1.1\r\n",
                "GET a HTTP/1.1\r\n",
                "GET ** HTTP/1.1\r\n",
                "GET /a HTTP/1.1\r\nno colon\r\n",
                "GET /a HTTP/1.1\r\n folded\r\n",
                "GET /a HTTP/1.1\r\nHost: x\r\nHost: x\r\n\r\n",
                "PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: -1\r\n\r\n",
                "PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n"
            })
    void malformedRequest_isRefused(String bytes) {
        assertThat(parse(bytes)).containsExactly(new ParseResult.Refused(Refusal.BAD_REQUEST));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /a b HTTP/1.1\r\n",
                "GET  /a HTTP/1.1\r\n",
                "GET /a HTTP/1.1 \r\n",
                "GET /a\r\n",
                "GET /a HTTP/1.x\r\n",
                "GET /a http/1.1\r\n",
                "GET /a HTTP/2.0\r\n",
                "SSH-2.0-OpenSSH_9.2\r\n",
                "\r\n"
            })
    void firstLineNotHttp1_closesConnection(String bytes) {
        assertThat(parse(bytes)).containsExactly(new ParseResult.Refused(new Refusal.Close()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /a b HTTP/1.1\r\n", "GET /a\r\n", "\r\n"})
    void laterMalformedRequest_gets400(String bytes) {
        assertThat(parse("GET / HTTP/1.1\r\n" + HOST + "\r\n" + bytes))
                .last()
                .isEqualTo(new ParseResult.Refused(Refusal.BAD_REQUEST));
    }

    @Test
    void foldedHeader_isJoined_andNamelessHeaderIgnored() {
        List<ParseResult> result = parse("GET /a HTTP/1.1\r\n" + HOST + ": x\r\nX-A: 1\r\n  2 \r\n\t3\r\n\r\n");

        assertThat(result)
                .containsExactly(new ParseResult.Complete(new ServerRequest(
                        "GET",
                        "/a",
                        HttpVersion.HTTP_1_1,
                        new Headers(List.of(new Header("Host", "x"), new Header("X-A", "1 2 3"))),
                        "")));
    }

    @Test
    void emptyContentLength_isZero() {
        assertThat(bodies(parse("PUT /a HTTP/1.1\r\n" + HOST + "Content-Length:\r\n\r\n")))
                .containsExactly("");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET /a HTTP/1.1                                                | 400 Bad Request: missing required"
                        + " Host header",
                "GET /a HTTP/1.1~Host: x y                                      | 400 Bad Request: malformed Host"
                        + " header",
                "GET /a HTTP/1.1~Name : x                                       | 400 Bad Request: invalid header name",
                "GET / HTTP/1.1~Host: x~~GET /a HTTP/2.0~Host: x                | 505 HTTP Version Not Supported:"
                        + " unsupported protocol version",
                "PUT /a HTTP/1.1~Host: x~Expect: wonders                        | 417 Expectation Failed",
                "PUT /a HTTP/1.1~Host: x~Transfer-Encoding: gzip                | 501 Not Implemented"
            })
    void unsupportedRequest_isRefusedWithAReason(String lines, String status) {
        List<ParseResult> result = parse(lines.strip().replace("~", "\r\n") + "\r\n\r\n");

        assertThat(result)
                .last()
                .isInstanceOfSatisfying(
                        ParseResult.Refused.class,
                        refused -> assertThat(refused.refusal())
                                .isInstanceOfSatisfying(
                                        Refusal.WithResponse.class,
                                        response ->
                                                assertThat(response.status()).isEqualTo(status)));
    }

    @Test
    void firstLine_overLimit_resetsConnection() {
        String fits = "/" + "x".repeat(MAX_LINE - "GET / HTTP/1.1".length());
        String rest = " HTTP/1.1\r\n" + HOST + "\r\n";

        assertThat(targets(parse("GET " + fits + rest))).containsExactly(fits);
        assertThat(parse("GET " + fits + "x" + rest)).containsExactly(new ParseResult.Refused(new Refusal.Reset()));
        assertThat(parse("x".repeat(MAX_LINE + 1))).containsExactly(new ParseResult.Refused(new Refusal.Reset()));
    }

    @Test
    void laterRequestLines_mayBeLonger() {
        String longer = "/" + "x".repeat(MAX_LINE);
        String first = "GET / HTTP/1.1\r\n" + HOST + "\r\n";

        assertThat(targets(parse(first + "GET " + longer + " HTTP/1.1\r\n" + HOST + "\r\n")))
                .containsExactly("/", longer);
    }

    @Test
    void tooLongHead_isRefused() {
        assertThat(parse("GET / HTTP/1.1\r\nX: " + "x".repeat(MAX_HEAD)))
                .singleElement()
                .isInstanceOfSatisfying(
                        ParseResult.Refused.class,
                        refused -> assertThat(refused.refusal())
                                .hasToString("WithResponse[status=431 Request Header Fields Too Large, body=431 Request"
                                        + " Header Fields Too Large]"));
    }

    @Test
    void tooLongBody_isReadToItsEnd() {
        String head = "PUT /a HTTP/1.1\r\n" + HOST + "Content-Length: " + (MAX_BODY + 1) + "\r\n\r\n";
        String next = "GET /b HTTP/1.1\r\n" + HOST + "\r\n";

        List<ParseResult> result = parse(head + "x".repeat(MAX_BODY + 1) + next);

        assertThat(result).hasSize(2);
        assertThat(result.get(0))
                .isInstanceOfSatisfying(
                        ParseResult.BodyTooLarge.class,
                        tooLarge -> assertThat(tooLarge.request().body()).isEmpty());
        assertThat(targets(result)).containsExactly("/b");
    }

    @Test
    void expectContinue_gets100_unlessBodyHasArrived() {
        String head = "PUT /a HTTP/1.1\r\n" + HOST + "Expect: 100-Continue\r\nContent-Length: 1\r\n\r\n";

        assertThat(parse(head)).containsExactly(new ParseResult.AwaitsContinue());
        assertThat(bodies(parse(head + "x"))).containsExactly("x");
    }

    @Test
    void emptyExpect_isIgnored() {
        String head = "PUT /a HTTP/1.1\r\n" + HOST + "Expect:\r\nContent-Length: 1\r\n\r\n";

        assertThat(parse(head)).doesNotContain(new ParseResult.AwaitsContinue());
        assertThat(bodies(parse(head + "x"))).containsExactly("x");
    }

    @Property
    void anySplitOfTheBytes_givesSameResult(
            @ForAll("scripts") List<String> script, @ForAll("cuts") List<Integer> cuts) {
        String bytes = String.join("", script);

        assertThat(parse(bytes, cuts)).isEqualTo(parse(bytes));
    }

    @Provide
    Arbitrary<List<String>> scripts() {
        return Arbitraries.of(
                        "GET /a HTTP/1.1\r\nHost: x\r\n\r\n",
                        "PUT /b HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nv\r\n\r\n",
                        """
                        PUT /c HTTP/1.1
                        Host: x
                        Transfer-Encoding: chunked

                        3\r
                        abc\r
                        A\r
                        0123456789\r
                        0\r
                        \r
                        """,
                        "PUT /d HTTP/1.0\r\nContent-Length: 13\r\n\r\n0123456789abc",
                        "GET /" + "x".repeat(MAX_LINE) + " HTTP/1.1\r\nHost: x\r\n\r\n",
                        "GET /\u00ff HTTP/1.1\r\nHost: x\r\nX: " + "x".repeat(MAX_HEAD) + "\r\n\r\n",
                        "GET  HTTP/1.1\r\n\r\n")
                .list()
                .ofMinSize(1)
                .ofMaxSize(4);
    }

    @Provide
    Arbitrary<List<Integer>> cuts() {
        return Arbitraries.integers().between(1, 60).list().ofMaxSize(30);
    }

    private static void assertBodyError(String chunks, String body) {
        List<ParseResult> results = parse("PUT /a HTTP/1.1\r\n" + HOST + "Transfer-Encoding: chunked\r\n\r\n" + chunks);

        assertThat(requests(results)).first().satisfies(request -> {
            assertThat(request.body()).isEqualTo(body);
            assertThat(request.bodyError()).hasValue("malformed chunked encoding");
        });
    }

    private static List<ParseResult> parse(String bytes) {
        return parse(bytes, List.of());
    }

    /** Feeds the bytes to the parser in chunks of the given lengths, and stops at the first rejected request. */
    private static List<ParseResult> parse(String bytes, List<Integer> lengths) {
        RequestParser parser = RequestParser.ofCleartext(MAX_LINE, MAX_HEAD, MAX_BODY);
        List<ParseResult> result = new ArrayList<>();
        int start = 0;
        for (int length : lengths) {
            int end = Math.min(start + length, bytes.length());
            feed(parser, bytes.substring(start, end), result);
            start = end;
        }
        feed(parser, bytes.substring(start), result);
        return result;
    }

    private static void feed(RequestParser parser, String bytes, List<ParseResult> result) {
        ByteBuffer in = ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1));
        while (in.hasRemaining() && result.stream().noneMatch(ParseResult.Refused.class::isInstance)) {
            ParseResult next = parser.parse(in);
            if (!(next instanceof ParseResult.Incomplete)) {
                result.add(next);
            }
        }
    }

    private static List<ServerRequest> requests(List<ParseResult> result) {
        return result.stream()
                .filter(ParseResult.Complete.class::isInstance)
                .map(complete -> ((ParseResult.Complete) complete).request())
                .toList();
    }

    private static List<String> targets(List<ParseResult> result) {
        return requests(result).stream().map(ServerRequest::target).toList();
    }

    private static List<String> bodies(List<ParseResult> result) {
        return requests(result).stream().map(ServerRequest::body).toList();
    }
}
