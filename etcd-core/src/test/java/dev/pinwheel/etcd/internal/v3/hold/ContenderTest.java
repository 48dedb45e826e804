package dev.pinwheel.etcd.internal.v3.hold;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.v3.hold.Contender.Enter;
import dev.pinwheel.etcd.internal.v3.hold.Contender.Fail;
import dev.pinwheel.etcd.internal.v3.hold.Contender.GiveUp;
import dev.pinwheel.etcd.internal.v3.hold.Contender.Grant;
import dev.pinwheel.etcd.internal.v3.hold.Contender.Pause;
import dev.pinwheel.etcd.internal.v3.hold.Contender.Request;
import dev.pinwheel.etcd.internal.v3.hold.Contender.Sleep;
import dev.pinwheel.etcd.internal.v3.hold.Contender.Win;
import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.provider.QueueRules.Gone;
import dev.pinwheel.etcd.provider.QueueRules.Held;
import dev.pinwheel.etcd.provider.QueueRules.OwnKey;
import dev.pinwheel.etcd.provider.QueueRules.Send;
import dev.pinwheel.etcd.provider.QueueRules.Wait;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a contender does next. */
class ContenderTest {
    private record Rules(String name, boolean isEntryRepeatable) implements QueueRules {
        @Override
        public Send enter(long lease, RandomGenerator random) {
            return LOOK;
        }
    }

    private static final QueueRules RULES = new Rules("a", true);
    private static final OwnKey OWN = new OwnKey("a/ff", 0xff, 7);
    private static final Send LOOK = new Send(Txn.when(), result -> new Gone());
    private static final Wait WAIT = new Wait(KeyRange.key("a/1"), OWN, 9, LOOK);
    private static final Held HELD = new Held(OWN, 10);

    private final Throwable notSent = new DeadlineExceededException("not sent", Outcome.NOT_APPLIED);
    private final Throwable unanswered = new DeadlineExceededException("unanswered", Outcome.UNKNOWN);
    private final Contender entering = Contender.waiting().granted();
    private final Contender looking = entering.arrived(LOOK, RULES);
    private final Contender waiting = looking.arrived(WAIT, RULES);

    @Test
    void contender_waitsAndLooksUntilItIsFirst() {
        Contender holder = waiting.woken().arrived(HELD, RULES);

        assertThat(Stream.of(entering, looking, waiting, waiting.woken(), holder)
                        .map(Contender::task))
                .containsExactly(new Enter(), new Request(LOOK), new Sleep(WAIT), new Request(LOOK), new Win(HELD));
    }

    @Test
    void timeUp_endsAWaitButNoTry() {
        assertThat(waiting.timeUp().task()).isEqualTo(new GiveUp());
        assertThat(entering.timeUp().arrived(HELD, RULES).task()).isEqualTo(new Win(HELD));
        assertThat(looking.timeUp().arrived(WAIT, RULES).task()).isEqualTo(new GiveUp());
        assertThat(Contender.once().peeked(false).task()).isEqualTo(new Grant());
        assertThat(Contender.once().peeked(true).task()).isEqualTo(new GiveUp());
    }

    @Test
    void outage_repeatsTheTaskUntilTheTimeIsUp() {
        Contender pausing = looking.failed(notSent, true, RULES);

        assertThat(pausing.task()).isEqualTo(new Pause(notSent, new Request(LOOK)));
        assertThat(pausing.woken()).isEqualTo(looking);
        assertThat(pausing.timeUp().task()).isEqualTo(new Fail(notSent));
        assertThat(looking.timeUp().failed(notSent, true, RULES).task()).isEqualTo(new Fail(notSent));
    }

    @Test
    void unansweredEntry_isRepeatedOnlyIfTheRulesAllowIt() {
        assertThat(entering.failed(unanswered, true, RULES).woken().task()).isEqualTo(new Enter());
        assertThat(entering.failed(unanswered, true, new Rules("a", false))
                        .woken()
                        .task())
                .isEqualTo(new Grant());
    }

    @Test
    void lostPlace_beginsAgainUnlessTheTimeIsUp() {
        assertThat(waiting.lostPlace(RULES)).isEqualTo(new Contender(new Grant(), false, true));
        assertThat(looking.timeUp().arrived(new Gone(), RULES).task()).isInstanceOf(Fail.class);
    }

    @Test
    void outcome_isUnknownOnceAKeyMayExist() {
        assertThat(Contender.waiting().failed(unanswered, true, RULES).outcome())
                .isEqualTo(Outcome.NOT_APPLIED);
        assertThat(entering.failed(notSent, true, RULES).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(entering.failed(unanswered, true, RULES)
                        .woken()
                        .failed(notSent, false, RULES)
                        .outcome())
                .isEqualTo(Outcome.UNKNOWN);
        assertThat(looking.failed(notSent, false, RULES).outcome()).isEqualTo(Outcome.UNKNOWN);
    }
}
