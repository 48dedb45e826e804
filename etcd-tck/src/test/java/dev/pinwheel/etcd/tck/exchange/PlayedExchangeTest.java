package dev.pinwheel.etcd.tck.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.fixture.Violation;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlayedExchangeTest {
    private static final ExchangeScript CANCELS = new ExchangeScript(
            ExchangeScript.Connect.ACCEPTED,
            new ExchangeScript.WholeBody(0),
            ExchangeScript.Framing.CHUNKED,
            new ExchangeScript.Listener(0, 0),
            List.of(new ExchangeScript.Cancel()));

    @ParameterizedTest
    @CsvSource({"OTHER, T7_1", "TLS, T5_2"})
    void failureBeforeTheCancellation_namesItsOwnRule(Kind kind, Rule rule) throws InterruptedException {
        URI uri = URI.create("http://127.0.0.1/");
        ClientSide client =
                new ClientSide(CANCELS, Content.ofRequest(1), Long.MAX_VALUE, new Failing(kind), Timeouts.DEFAULT);
        ServerSide server = new ServerSide(CANCELS, Content.ofResponse(1));
        client.start(uri);
        client.play(server::add);

        Violation found = new PlayedExchange(1, uri, CANCELS, client, server)
                .violation(false)
                .orElseThrow();

        assertThat(found.rule()).isEqualTo(rule);
        assertThat(found.what()).contains("but the exchange failed before the server received the request");
    }

    @Test
    void closeThatSignalsCancelled_namesTheRuleOfClose() throws InterruptedException {
        URI uri = URI.create("http://127.0.0.1/");
        ExchangeScript script = ExchangeScript.ordinary(0);
        ClientSide client = new ClientSide(
                script, Content.ofRequest(1), Long.MAX_VALUE, new Failing(Kind.CANCELLED), Timeouts.DEFAULT);
        client.start(uri);

        PlayedExchange played =
                new PlayedExchange(1, uri, script, client, new ServerSide(script, Content.ofResponse(1)));

        assertThat(played.violation(true).map(Violation::rule)).contains(Rule.T4_6);
        assertThat(played.violation(false).map(Violation::rule)).contains(Rule.T4_4);
    }

    private record Failing(Kind kind) implements Transport {
        @Override
        public void execute(HttpRequest request, ResponseListener listener) {
            new OpenExchanges().start(listener).orElseThrow().fail(new TransportException(kind, true, "failed", null));
        }

        @Override
        public void close() {
            // There is nothing to close.
        }
    }
}
