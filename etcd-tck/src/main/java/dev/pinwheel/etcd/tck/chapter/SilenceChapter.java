package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectCount;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.tck.certification.RequiresCapability;
import dev.pinwheel.etcd.tck.certification.SilentExchanges;
import dev.pinwheel.etcd.tck.certification.SilentStream;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.util.List;
import org.junit.jupiter.api.Test;

/** T6.5: exchanges that have been silent since the suite started. */
public abstract class SilenceChapter {

    @Test
    @Certifies(Rule.T6_5)
    void longSilence_endsNoExchange(Fixture fixture, SilentExchanges silentExchanges) throws Exception {
        for (RecordingListener listener : silentExchanges.awaitAnswers()) {
            fixture.check(listener);
            expect(
                    List.of("late", "ab")
                            .contains(listener.as("a response that the server finishes after a long silence")
                                    .awaitBody()),
                    "expected the body \"late\" or \"ab\" after the server's long silence, but got: "
                            + listener.body());
        }
    }

    @Test
    @RequiresCapability(Capability.GRPC)
    @Certifies({Rule.T6_5, Rule.T8_8, Rule.T8_10})
    void silentStream_livesWithFewPings(Fixture fixture, SilentExchanges silentExchanges) throws Exception {
        fixture.declareProtocol(Http2.PRIOR_KNOWLEDGE);
        SilentStream stream = silentExchanges.awaitStream();
        fixture.check(stream.end())
                .as("a response that the server finishes after a long silence")
                .awaitBody("late");
        long seconds = stream.age().toSeconds();
        expect(
                stream.pingsWithStream() <= seconds / 10,
                "expected at most one PING every 10 s, but the transport sent " + stream.pingsWithStream() + " in "
                        + seconds + " s");
        expectCount(0, stream.pingsWhileIdle(), "PING frames that the transport sent on an idle connection");
    }
}
