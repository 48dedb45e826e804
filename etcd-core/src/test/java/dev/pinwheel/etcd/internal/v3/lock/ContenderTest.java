package dev.pinwheel.etcd.internal.v3.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.v3.lock.Contender.Enter;
import dev.pinwheel.etcd.internal.v3.lock.Contender.Fail;
import dev.pinwheel.etcd.internal.v3.lock.Contender.GiveUp;
import dev.pinwheel.etcd.internal.v3.lock.Contender.Grant;
import dev.pinwheel.etcd.internal.v3.lock.Contender.Hold;
import dev.pinwheel.etcd.internal.v3.lock.Contender.Look;
import dev.pinwheel.etcd.internal.v3.lock.Contender.Pause;
import dev.pinwheel.etcd.internal.v3.lock.Contender.Wait;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a contender does next. */
class ContenderTest {
    private static final LockQueue QUEUE = LockQueue.lock("a");
    private static final QueuePlace.Behind BEHIND = new QueuePlace.Behind(KeyValue.of("a/1", ""), 7, 9);
    private final Throwable notSent = new DeadlineExceededException("not sent", Outcome.NOT_APPLIED);
    private final Throwable unanswered = new DeadlineExceededException("unanswered", Outcome.UNKNOWN);

    private final Contender entering = Contender.waiting().granted();
    private final Contender looking = entering.arrived(new QueuePlace.Waiting(7, 8), QUEUE);
    private final Contender waiting = looking.arrived(BEHIND, QUEUE);

    @Test
    void contender_waitsAndLooksUntilItIsFirst() {
        Contender holder = waiting.woken().arrived(new QueuePlace.First(7, 10), QUEUE);
        assertThat(Stream.of(entering, looking, waiting, waiting.woken(), holder)
                        .map(Contender::task))
                .containsExactly(new Enter(), new Look(), new Wait(BEHIND), new Look(), new Hold());
        assertThat(holder.entered()).isEqualTo(7);
    }

    @Test
    void timeUp_endsAWaitButNoTry() {
        assertThat(waiting.timeUp().task()).isEqualTo(new GiveUp());
        assertThat(entering.timeUp().arrived(new QueuePlace.First(7, 7), QUEUE).task())
                .isEqualTo(new Hold());
        assertThat(looking.timeUp().arrived(BEHIND, QUEUE).task()).isEqualTo(new GiveUp());
        assertThat(Contender.once().peeked(false).task()).isEqualTo(new Grant());
        assertThat(Contender.once().peeked(true).task()).isEqualTo(new GiveUp());
    }

    @Test
    void outage_repeatsTheTaskUntilTheTimeIsUp() {
        Contender pausing = looking.failed(notSent, true);
        assertThat(pausing.task()).isEqualTo(new Pause(notSent, new Look()));
        assertThat(pausing.woken()).isEqualTo(looking);
        assertThat(pausing.timeUp().task()).isEqualTo(new Fail(notSent));
        assertThat(looking.timeUp().failed(notSent, true).task()).isEqualTo(new Fail(notSent));
    }

    @Test
    void lostPlace_beginsAgainUnlessTheTimeIsUp() {
        assertThat(waiting.lostPlace(QUEUE)).isEqualTo(new Contender(new Grant(), 0, false, true));
        assertThat(looking.timeUp().arrived(new QueuePlace.Gone(), QUEUE).task())
                .isInstanceOf(Fail.class);
    }

    @Test
    void entryBehindAnother_needsNoLook() {
        assertThat(entering.arrived(BEHIND, QUEUE)).isEqualTo(waiting);
    }

    @Test
    void outcome_isUnknownOnceAKeyMayExist() {
        assertThat(Contender.waiting().failed(unanswered, true).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(entering.failed(notSent, true).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(entering.failed(unanswered, true)
                        .woken()
                        .failed(notSent, false)
                        .outcome())
                .isEqualTo(Outcome.UNKNOWN);
        assertThat(looking.failed(notSent, false).outcome()).isEqualTo(Outcome.UNKNOWN);
    }
}
