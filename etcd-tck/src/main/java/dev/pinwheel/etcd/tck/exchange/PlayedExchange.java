package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.End;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Framing;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Violation;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Compares what the two sides of an exchange have seen with its script.
 *
 * @param number the position among the exchanges of the sample, from 1
 */
record PlayedExchange(int number, ExchangeScript script, ClientSide client, ServerSide server) {

    /**
     * Returns the first rule that the exchange shows to be broken.
     *
     * @param isClosed whether a script has closed the transport
     */
    Optional<Violation> violation(boolean isClosed) throws InterruptedException {
        RecordingListener listener = client.listener();
        Optional<Violation> early = listener.violations().stream()
                .findFirst()
                .or(this::wrongRequest)
                .or(this::wrongResponse);
        if (early.isPresent()) {
            return early;
        }
        if (!listener.isEnded()) {
            return Optional.of(hang(isClosed));
        }
        return isComplete() ? wrongCompletion() : wrongFailure(listener.awaitFailure(), isClosed);
    }

    private boolean isComplete() {
        return client.listener().signals().contains(Signal.COMPLETE);
    }

    private Optional<Violation> wrongRequest() {
        if (server.requests() > 1) {
            return broken(Rule.T6_1, "the request has arrived " + server.requests() + " times");
        }
        Rule rule = script.hasOpenBody() ? Rule.T8_3 : Rule.T6_2;
        String body = server.body().orElse("");
        if (!Content.ofRequest(number).startsWith(body, client.sentBytes())) {
            return broken(rule, "the request has arrived with other bytes, or in another order");
        }
        if (server.body().isPresent() && isComplete() && body.length() < client.sentBytes()) {
            return broken(
                    rule, "the request has ended after " + body.length() + " of " + client.sentBytes() + " bytes");
        }
        return Optional.empty();
    }

    private Optional<Violation> wrongResponse() {
        return Content.ofResponse(number).startsWith(client.listener().body(), script.length())
                ? Optional.empty()
                : broken(Rule.T3_7, "the response has arrived with other bytes, or in another order");
    }

    /** Names the rule of the phase in which the exchange hangs. */
    private Violation hang(boolean isClosed) {
        RecordingListener listener = client.listener();
        if (isClosed) {
            return new Violation(Rule.T2_4, "no terminal signal, although the transport was closed");
        }
        if (server.requests() == 0) {
            return new Violation(Rule.T7_1, "the request does not arrive, although the limits leave room for it");
        }
        if (server.awaitsBody() && !script.hasOpenBody()) {
            return new Violation(Rule.T6_7, "the rest of the request does not arrive");
        }
        if (!listener.signals().contains(Signal.HEADERS)) {
            return new Violation(Rule.T3_1, "no onHeaders, although the server has sent the head");
        }
        if (server.awaitsBody()) {
            return new Violation(Rule.T8_3, "the rest of the open request does not arrive");
        }
        if (listener.bodyLength() < script.length()) {
            return new Violation(
                    Rule.T3_9,
                    "the response stops after " + listener.bodyLength() + " of " + script.length() + " bytes");
        }
        return new Violation(Rule.T2_4, "no terminal signal after the last byte");
    }

    /** Without length and chunks, FIN completes the body, and some stacks cannot tell RST from FIN. */
    private boolean mayComplete() {
        return script.endsWith(End.COMPLETE)
                || (script.end().isPresent() && script.framing() == Framing.CONNECTION_END);
    }

    private Optional<Violation> wrongCompletion() {
        if (!mayComplete()) {
            return broken(Rule.T3_11, "onComplete, although the response was truncated");
        }
        int length = client.listener().bodyLength();
        if (length != script.length() && !script.endsWith(End.TRUNCATED_BY_RST)) {
            return broken(Rule.T3_11, "onComplete after " + length + " of " + script.length() + " bytes");
        }
        return Optional.empty();
    }

    private Optional<Violation> wrongFailure(TransportException failure, boolean isClosed) {
        Set<Kind> expected = EnumSet.noneOf(Kind.class);
        if (script.has(ExchangeScript.Cancel.class) || script.end().isEmpty()) {
            expected.add(Kind.CANCELLED);
        }
        if (isClosed) {
            expected.add(Kind.CLOSED);
        }
        if (script.endsWith(End.TRUNCATED_BY_RST) || (script.end().isPresent() && !mayComplete())) {
            expected.add(Kind.CONNECTION_LOST);
        }
        if (expected.contains(failure.kind())) {
            return Optional.empty();
        }
        boolean endedByClient = expected.contains(Kind.CANCELLED) || expected.contains(Kind.CLOSED);
        if (!endedByClient && server.requests() == 0) {
            return broken(Rule.T7_1, "expected the request to arrive, but got " + failure);
        }
        if (expected.isEmpty()) {
            return broken(Rule.T3_7, "expected the whole response, but got " + failure);
        }
        return broken(
                endedByClient ? Rule.T4_2 : Rule.T5_2,
                "expected " + (mayComplete() ? "onComplete or " : "") + expected + ", but got " + failure);
    }

    private static Optional<Violation> broken(Rule rule, String seen) {
        return Optional.of(new Violation(rule, seen));
    }
}
