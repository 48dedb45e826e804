package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureMessageTest {

    @Test
    void testWithOwnHint_showsItAndHowToRunAgain() {
        assertThat(failures(Flaw.SENDS_EMPTY_WITHOUT_LENGTH, "emptyPutOrPost_hasLengthZero", "Wire"))
                .isNotEmpty()
                .allSatisfy(message -> assertThat(message)
                        .startsWith("T6.2: ")
                        .contains("\n  check: send Content-Length: 0 ")
                        .doesNotContain("normalize the URI")
                        .endsWith("\n  again: mvn test -Dtest='*#emptyPutOrPost_hasLengthZero'"));
    }

    @Test
    void flawOfHttp2_failsOnlyTheRunOverHttp2() {
        assertThat(failures(
                        Flaw.CALLS_SENT_REQUESTS_UNPROCESSED_IN_CLOSE,
                        "receivedRequest_isNeverReportedAsNotSent",
                        "Failure",
                        "OverHttp2/Failure"))
                .singleElement()
                .asString()
                .startsWith("T5.3: ")
                .contains(
                        "\n  check: mark the request ",
                        "\n  seen: over HTTP/2, expected requestNotSent() to be false when close() ");
    }

    @ParameterizedTest
    @CsvSource({
        "SENDS_EMPTY_WITHOUT_LENGTH, Wire, emptyPutOrPost_hasLengthZero, HTTP/1.1",
        // This chapter chooses HTTP/2 itself, although it belongs to the run over HTTP/1.1.
        "CALLS_A_RESET_A_LOST_CONNECTION, GrpcExchange, resetAndLostConnection_haveDifferentMessages, HTTP/2"
    })
    void failure_namesItsProtocol(Flaw flaw, String chapter, String method, String protocol) {
        assertThat(failures(flaw, method, chapter))
                .isNotEmpty()
                .allSatisfy(message -> assertThat(message).contains("\n  seen: over " + protocol + ", "));
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "LIMITS_RESETS, OverHttp2/Crowd, manyLostResponses_endOnlyTheirOwnExchanges, after many resets",
        "CANCELS_A_POOLED_CONNECTION, Crowd, manyCancellations_endOnlyTheirOwnExchanges, back to the pool",
        "LIMITS_PINGS, BusyServer, pingAfterEachRequest_failsNoExchange, limit the pings"
    })
    void flawInCrowd_showsFailureAndThenItsCause(Flaw flaw, String chapter, String method, String hint) {
        assertThat(failures(flaw, method, chapter))
                .isNotEmpty()
                .allSatisfy(message -> assertThat(message).containsSubsequence("seen: ", "failed", "check: ", hint));
    }

    private static List<String> failures(Flaw flaw, String method, String... chapters) {
        return SuiteTests.failures(flaw, SuiteTests.select(FlawedTransportTck.class, Set.of(method), chapters)).stream()
                .map(Throwable::getMessage)
                .toList();
    }
}
