package dev.pinwheel.etcd.tck.chapter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.tck.certification.RequiresCapability;
import dev.pinwheel.etcd.tck.certification.SilentExchanges;
import dev.pinwheel.etcd.tck.certification.SilentStream;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.Plural;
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
            assertTrue(List.of("late", "ab").contains(listener.awaitBody()), "the late response is complete");
        }
    }

    @Test
    @RequiresCapability(Capability.GRPC)
    @Certifies({Rule.T6_5, Rule.T8_8, Rule.T8_10})
    void silentStream_livesWithFewPings(Fixture fixture, SilentExchanges silentExchanges) throws Exception {
        SilentStream stream = silentExchanges.awaitStream();
        fixture.check(stream.end()).awaitBody("late");
        long seconds = stream.age().toSeconds();
        assertTrue(
                stream.pingsWithStream() <= seconds / 10,
                () -> Plural.of(stream.pingsWithStream(), "ping") + " in " + seconds + " s");
        assertEquals(0, stream.pingsWhileIdle(), "pings without a stream");
    }
}
