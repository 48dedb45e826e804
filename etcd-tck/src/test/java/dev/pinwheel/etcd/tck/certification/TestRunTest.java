package dev.pinwheel.etcd.tck.certification;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TestRunTest {
    private final TransportException lost = new TransportException(Kind.CONNECTION_LOST, false, "reset", null);

    private final Fixture fixture = new Fixture(ReportFileTest.ONLY_GRPC, Timeouts.DEFAULT, false, Http2.OFF);
    private final RecordingListener listener = fixture.withoutDemand();

    @BeforeEach
    void failExchange() {
        new OpenExchanges().start(listener).orElseThrow().fail(lost);
    }

    @Test
    void timeoutAfterFailure_saysFailureFirstAndNoHint() {
        assertThatThrownBy(this::runTestThatTimesOut)
                .hasMessageContaining("\n  seen: over HTTP/1.1, an exchange failed unexpectedly: " + lost
                        + "\n  then the test failed: late")
                .hasMessageNotContaining("check:");
    }

    @Test
    void timeoutAfterExpectedFailure_keepsTheHint() throws InterruptedException {
        listener.awaitFailure();

        assertThatThrownBy(this::runTestThatTimesOut)
                .hasMessageContaining("seen: over HTTP/1.1, late\n  check: " + Rule.T3_9.hint());
    }

    @Test
    void timeoutWithOpenExchange_showsItsProgress() {
        new OpenExchanges().start(fixture.unlimited());

        assertThatThrownBy(this::runTestThatTimesOut)
                .hasMessageContaining("an exchange is still open: signals [START], 0 response bytes");
    }

    @Test
    void waitForHeadAfterFailure_namesTheFailure() {
        assertThatThrownBy(listener::awaitHead).hasMessageEndingWith("the exchange ended with " + lost);
    }

    @Test
    void linkageError_breaksTheRule() {
        assertThatThrownBy(() -> runTestThatThrows(new NoSuchMethodError("flush")))
                .hasMessageStartingWith("T3.9: ")
                .hasMessageContaining("java.lang.NoSuchMethodError: flush");
    }

    @Test
    void declaredProtocol_replacesThatOfTheTransports() {
        fixture.declareProtocol(Http2.PRIOR_KNOWLEDGE);

        assertThatThrownBy(this::runTestThatTimesOut).hasMessageContaining("seen: over HTTP/2, ");
    }

    @Certifies(Rule.T3_9)
    private void runTestThatTimesOut() throws Throwable {
        runTestThatThrows(new AssertionError("late"));
    }

    private void runTestThatThrows(Error error) throws Throwable {
        PlannedTest planned =
                new PlannedTest(getClass(), getClass().getDeclaredMethod("runTestThatTimesOut"), Variant.FIRST);
        new TestRun("test", planned, Timeouts.DEFAULT, "mvn test")
                .run(
                        () -> {
                            throw error;
                        },
                        fixture);
    }
}
