package dev.pinwheel.etcd.tck.exchange;

import static dev.pinwheel.etcd.tck.fixture.Expectations.describe;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.End;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Framing;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Violation;
import dev.pinwheel.etcd.tck.rule.Hints;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.net.URI;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares what the two sides of an exchange have seen with its script.
 *
 * @param number the position among the exchanges of the sample, from 1
 */
record PlayedExchange(int number, URI uri, ExchangeScript script, ClientSide client, ServerSide server) {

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

    /** Returns whether the exchange has failed in a way that its script does not explain. */
    boolean hasFailedUnexpectedly(boolean isClosed) {
        return client.listener()
                .failure()
                .flatMap(failure -> wrongFailure(failure, isClosed))
                .isPresent();
    }

    /** Returns the hints that fit a violation of this exchange. */
    List<String> hints(Rule broken, boolean isClosed) {
        if (broken == Rule.T6_3) {
            return List.of("take Host and :authority from the URI, with the brackets of an IPv6 address");
        }
        if (script.isRefused() && broken == Rule.T2_4 && !client.listener().isEnded()) {
            return List.of("does a failed connection attempt fail every exchange that is waiting for it?");
        }
        return hasFailedUnexpectedly(isClosed) ? Hints.afterFailure(Set.of(broken), "") : List.of(broken.hint());
    }

    private boolean isComplete() {
        return client.listener().signals().contains(Signal.COMPLETE);
    }

    private Optional<Violation> wrongRequest() {
        if (server.requests() > 1) {
            return broken(
                    Rule.T6_1,
                    "expected the request to be sent at most once, but the server received it " + server.requests()
                            + " times");
        }
        Optional<String> wrongHost = server.host().filter(host -> !host.equals(uri.getRawAuthority()));
        // A transport that skips T6.3 gets only the IPv4 address, so only the other forms test that rule.
        if (wrongHost.isPresent() && !"127.0.0.1".equals(uri.getHost())) {
            return broken(Rule.T6_3, "expected the Host " + uri.getRawAuthority() + ", but got " + wrongHost.get());
        }
        Rule rule = script.hasOpenBody() ? Rule.T8_3 : Rule.T6_2;
        String body = server.body().orElse("");
        if (!Content.ofRequest(number).startsWith(body, client.sentBytes())) {
            return broken(rule, "expected the request body to arrive intact, but its bytes were changed or reordered");
        }
        if (server.body().isPresent() && isComplete() && body.length() < client.sentBytes()) {
            return broken(
                    rule,
                    "expected the whole request body, but the server received only " + body.length() + " of "
                            + client.sentBytes() + " bytes");
        }
        return Optional.empty();
    }

    private Optional<Violation> wrongResponse() {
        return Content.ofResponse(number).startsWith(client.listener().body(), script.length())
                ? Optional.empty()
                : broken(
                        Rule.T3_7,
                        "expected the response body to arrive intact, but its bytes were changed or reordered");
    }

    /** Names the rule of the phase in which the exchange hangs. */
    private Violation hang(boolean isClosed) {
        RecordingListener listener = client.listener();
        if (isClosed) {
            return new Violation(Rule.T2_4, "expected a terminal signal after close(), but none arrived");
        }
        if (script.isRefused()) {
            return new Violation(
                    Rule.T2_4, "expected onFailure after the connection was refused, but it was never called");
        }
        if (server.requests() == 0) {
            return new Violation(
                    Rule.T7_1,
                    "expected the request to be sent because no limit was reached, but the server never received it");
        }
        if (server.awaitsBody() && !script.hasOpenBody()) {
            return new Violation(
                    Rule.T6_7, "expected the whole request body, but the server is still waiting for part of it");
        }
        if (!listener.signals().contains(Signal.HEADERS)) {
            return new Violation(
                    Rule.T3_1, "expected onHeaders after the server sent the headers, but it was never called");
        }
        if (server.awaitsBody()) {
            return new Violation(
                    Rule.T8_3,
                    "expected everything passed to send() to arrive, but the server is still waiting for part of it");
        }
        if (listener.bodyLength() < script.length()) {
            return new Violation(
                    Rule.T3_9,
                    "expected the whole response body, but delivery stalled after " + listener.bodyLength() + " of "
                            + script.length() + " bytes");
        }
        return new Violation(Rule.T2_4, "expected a terminal signal after the last response byte, but none arrived");
    }

    /**
     * A body that ends with the connection may complete even after RST, because some stacks cannot tell it from FIN.
     */
    private boolean mayComplete() {
        if (script.isRefused()) {
            return false;
        }
        return script.endsWith(End.COMPLETE)
                || (script.end().isPresent() && script.framing() == Framing.CONNECTION_END);
    }

    private Optional<Violation> wrongCompletion() {
        if (!mayComplete()) {
            return broken(
                    Rule.T3_11, "expected onFailure because the server sent no complete response, but got onComplete");
        }
        int length = client.listener().bodyLength();
        if (length != script.length() && !script.endsWith(End.TRUNCATED_BY_RST)) {
            return broken(
                    Rule.T3_11,
                    "expected the whole response body, but got onComplete after " + length + " of " + script.length()
                            + " bytes");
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
        if (script.isRefused()) {
            expected.add(Kind.CONNECT_FAILED);
        } else if (script.endsWith(End.TRUNCATED_BY_RST) || (script.end().isPresent() && !mayComplete())) {
            expected.add(Kind.CONNECTION_LOST);
        }
        if (expected.contains(failure.kind())) {
            return Optional.empty();
        }
        String allowed = Stream.concat(
                        mayComplete() ? Stream.of("onComplete") : Stream.<String>empty(),
                        expected.stream().map(Kind::name))
                .collect(Collectors.joining(" or "));
        String phase = server.requests() == 0 ? "before" : "after";
        return broken(
                ruleOf(failure.kind(), expected),
                "expected " + allowed + ", but the exchange failed " + phase + " the server received the request, with "
                        + describe(failure));
    }

    /** Chooses the rule from the failure's kind and phase. Ignores a cancellation that came after the failure. */
    private Rule ruleOf(Kind seen, Set<Kind> expected) {
        if (seen == Kind.CANCELLED) {
            return expected.contains(Kind.CLOSED) ? Rule.T4_6 : Rule.T4_4;
        }
        boolean isOfConnect = seen == Kind.CONNECT_FAILED || seen == Kind.CONNECT_TIMEOUT || seen == Kind.TLS;
        if (isOfConnect || script.isRefused() || client.hasCancelledBeforeEnd()) {
            return Rule.T5_2;
        }
        if (expected.contains(Kind.CLOSED)) {
            return Rule.T4_6;
        }
        if (server.requests() == 0) {
            return Rule.T7_1;
        }
        return expected.contains(Kind.CONNECTION_LOST) ? Rule.T5_2 : Rule.T3_7;
    }

    private static Optional<Violation> broken(Rule rule, String seen) {
        return Optional.of(new Violation(rule, seen));
    }
}
