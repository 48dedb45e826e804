package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNone;
import static dev.pinwheel.etcd.tck.fixture.Requests.request;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringOnce;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.LogSearch;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.URI;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** T1.6: what a stack logs, at any level, contains neither authorization headers nor bodies. */
public abstract class LogChapter {
    // Repeat the secret, so that it also shows up in truncated buffers and in hex dumps with 16 bytes per line.
    private static final int TIMES = 16;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies(Rule.T1_6)
    void secrets_areNotLogged(boolean tls, Fixture fixture) throws Exception {
        String secret = secret();
        String response = ok(secret.repeat(TIMES));
        RawServer server = fixture.server(tls, answering(response));
        assertNotLogged(secret, server, () -> fixture.transportTo(server), fixture);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n"})
    @Certifies(Rule.T1_6)
    void secretsOfFailedExchange_areNotLogged(String head, Fixture fixture) throws Exception {
        String secret = secret();
        String response = head.isEmpty() ? "" : head + secret.repeat(TIMES);
        RawServer server = fixture.plain(answeringOnce(response));
        assertNotLogged(secret, server, () -> fixture.transportTo(server), fixture);
    }

    /** Returns eight characters that a log contains only if the stack has written them. */
    static String secret() {
        String digits = Long.toString(System.nanoTime(), Character.MAX_RADIX);
        return "s" + digits.substring(digits.length() - 7);
    }

    /** Sends a secret to a server that may answer with it, and searches the logs. */
    static void assertNotLogged(String secret, RawServer server, Supplier<Transport> factory, Fixture fixture)
            throws InterruptedException {
        try (LogSearch search = LogSearch.forTexts(secret)) {
            // Created only now, because some stacks read the log levels when they are created.
            Transport transport = factory.get();
            for (int i = 0; i < 2; i++) {
                fixture.execute(transport, secretRequest(server.uri("/"), secret))
                        .as("a request sent while the logs are being captured")
                        .awaitEnd();
            }
            transport.close();
            expectNone(search.found(), "logger to print the Authorization header or a message body");
        }
        Optional<String> invisibleLibrary = LogSearch.invisibleLibrary();
        Assumptions.assumeTrue(
                invisibleLibrary.isEmpty(), () -> "the suite cannot see all logs: " + invisibleLibrary.orElse(""));
    }

    private static HttpRequest secretRequest(URI uri, String secret) {
        String value = secret.repeat(TIMES);
        Headers authorization = Headers.of("Authorization", "Basic " + value, "token", value);
        return request("PUT", uri, authorization, "value=" + value);
    }
}
