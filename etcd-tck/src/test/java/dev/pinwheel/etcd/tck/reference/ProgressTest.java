package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.platform.testkit.engine.EngineTestKit;

class ProgressTest {

    @Test
    void failureAndEndOfChapter_arePrintedAsTheyHappen() {
        EngineTestKit.Builder tests = SuiteTests.select(
                FlawedTransportTck.class, Set.of("headers_keepOrderAndDuplicates"), "Head", "OverHttp2/Head");

        String printed = SuiteTests.printedBy(() -> SuiteTests.failures(Flaw.SORTS_HEADERS_OVER_HTTP2, tests));

        assertThat(printed)
                .containsSubsequence(
                        "etcd-tck: chapter Head: 1 passed, 0 failed",
                        "etcd-tck: headers_keepOrderAndDuplicates over HTTP/2 failed\nT3.3: ",
                        "again: ",
                        "etcd-tck: chapter Head over HTTP/2: 0 passed, 1 failed",
                        "is not compliant: breaks T3.3")
                .doesNotContain("chapter OverHttp2");
    }
}
