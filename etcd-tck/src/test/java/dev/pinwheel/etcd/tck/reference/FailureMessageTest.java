package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.testkit.engine.EngineTestKit;

class FailureMessageTest {

    @Test
    void testWithOwnHint_showsItAndHowToRunAgain() {
        assertThat(failures(Flaw.SENDS_EMPTY_WITHOUT_LENGTH, "emptyPutOrPost_hasLengthZero"))
                .isNotEmpty()
                .allSatisfy(message -> assertThat(message)
                        .startsWith("T6.2: ")
                        .contains("\n  check: send Content-Length: 0 ")
                        .doesNotContain("URI class")
                        .endsWith("\n  again: mvn test -Dtest='*#emptyPutOrPost_hasLengthZero'"));
    }

    @Test
    void flawOfHttp2_failsOnlyTheRunOverHttp2() {
        assertThat(failures(Flaw.CALLS_SENT_REQUESTS_UNPROCESSED_IN_CLOSE, "receivedRequest_isNeverReportedAsNotSent"))
                .singleElement()
                .asString()
                .startsWith("T5.3: ")
                .contains("\n  check: set a marker ", "\n  seen: over HTTP/2, closed: ");
    }

    private static List<String> failures(Flaw flaw, String method) {
        PostDiscoveryFilter filter =
                test -> FilterResult.includedIf(test.getUniqueId().toString().contains(method));
        return EngineTestKit.engine("junit-jupiter")
                .configurationParameter(FlawParameters.FLAW, flaw.name())
                .configurationParameter(FlawParameters.TIME_FACTOR, "1")
                .selectors(selectClass(FlawedTransportTck.class))
                .filters(filter)
                .execute()
                .testEvents()
                .failed()
                .map(event -> event.getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow()
                        .getMessage())
                .toList();
    }
}
