package dev.pinwheel.etcd.tck.matrix;

import static dev.pinwheel.etcd.tck.fixture.Expectations.describe;
import static dev.pinwheel.etcd.tck.fixture.Expectations.describeProof;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Violation;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** What must be true of every call, in every cell and at any time. */
final class Invariants {
    private Invariants() {}

    /**
     * Returns the first violation.
     *
     * @param isolationRule the rule to report if a call that should have completed has failed
     */
    static Optional<Violation> check(Call call, Rule isolationRule) throws InterruptedException {
        Optional<Violation> found = call.listener().violations().stream() // These include a second terminal signal.
                .findFirst()
                .or(() -> require(
                        call.expected() != ExpectedEnd.WITHDRAWN
                                || !call.served().hasArrived(),
                        Rule.T4_7,
                        "expected the request never to be sent because withdraw() returned true,"
                                + " but the server received it"))
                .or(() -> checkAtMostOnce(call))
                .or(() -> checkEnding(call, isolationRule))
                .or(() -> checkBodies(call));
        return found.isPresent() || !call.hasHeaders() ? found : checkHeaders(call, isolationRule);
    }

    private static Optional<Violation> checkAtMostOnce(Call call) {
        int arrivals = call.served().arrivals();
        Optional<TransportException> unprocessed =
                call.listener().failure().filter(TransportException::provesUnprocessed);
        return require(
                        arrivals <= 1,
                        Rule.T6_1,
                        "expected the request to be sent at most once, but the server received it " + arrivals
                                + " times")
                .or(() -> unprocessed.flatMap(failure -> require(
                        !call.served().isFullyReceived(),
                        Rule.T5_3,
                        "expected the failure not to claim that the request is safe to resend, "
                                + "because the server received all of it, but provesUnprocessed() was " + "true: "
                                + describeProof(failure))));
    }

    private static Optional<Violation> checkEnding(Call call, Rule isolationRule) {
        if (!call.listener().isEnded()) {
            return Optional.empty();
        }
        Optional<TransportException> failure = call.listener().failure();
        Optional<Kind> kind = failure.map(TransportException::kind);
        String reason =
                call.expected() == ExpectedEnd.COMPLETED && isolationRule == Rule.T4_7 && call.wasWithdrawalRefused()
                        ? " because withdraw() returned false, which must leave the exchange unchanged (T4.7.2)"
                        : "";
        String seen = "expected " + call.expected().description() + reason + ", but got "
                + failure.map(why -> "onFailure with " + describe(why)).orElse("onComplete");
        return switch (call.expected()) {
            case COMPLETED -> require(failure.isEmpty(), isolationRule, seen);
            case FAILED -> require(failure.isPresent(), Rule.T3_11, seen);
            case CANCELLED -> require(kind.equals(Optional.of(Kind.CANCELLED)), Rule.T4_2, seen);
            case CLOSED -> require(kind.equals(Optional.of(Kind.CLOSED)), Rule.T4_6, seen);
            case WITHDRAWN ->
                require(failure.filter(TransportException::provesUnprocessed).isPresent(), Rule.T4_7, seen);
            case ANY -> Optional.empty();
        };
    }

    private static Optional<Violation> checkBodies(Call call) {
        ServedCall served = call.served();
        // Read the flags first, because the bodies may still be growing.
        boolean isRequestWhole = served.isFullyReceived() && !served.isEarly();
        boolean isResponseWhole = call.listener().signals().contains(Signal.COMPLETE);
        byte[] response = call.listener().body().getBytes(ISO_8859_1);
        Rule requestRule = served.plan().hasOpenBody() ? Rule.T8_3 : Rule.T6_2;
        return compare(served.request(), served.received(), isRequestWhole, requestRule, "request")
                .or(() -> compare(served.response(), response, isResponseWhole, Rule.T3_7, "response"));
    }

    private static Optional<Violation> compare(byte[] sent, byte[] received, boolean isWhole, Rule rule, String name) {
        int mismatch = Arrays.mismatch(sent, received);
        boolean isIntact = mismatch < 0 || (!isWhole && mismatch == received.length);
        return require(
                isIntact,
                rule,
                "expected the " + name + " body to arrive intact, but it differs at byte " + mismatch + " of "
                        + sent.length);
    }

    /** Wrong headers mean that the stack has skipped another stream's header block, or mixed up two responses. */
    private static Optional<Violation> checkHeaders(Call call, Rule isolationRule) throws InterruptedException {
        Headers received = call.listener().awaitHead().headers();
        boolean isIntact = call.served().responseHeaders().stream()
                .allMatch(field -> received.all(field.name()).equals(List.of(field.value())));
        // A call that the client has aborted may still see the server's late headers.
        return require(
                isIntact || call.expected() != ExpectedEnd.COMPLETED,
                isolationRule,
                "expected the response headers " + call.served().responseHeaders() + ", but got " + received);
    }

    private static Optional<Violation> require(boolean condition, Rule rule, String seen) {
        return condition ? Optional.empty() : Optional.of(new Violation(rule, seen));
    }
}
