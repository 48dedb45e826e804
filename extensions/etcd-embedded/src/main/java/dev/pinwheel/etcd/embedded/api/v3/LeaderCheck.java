package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;

/**
 * Fails a stream that requires a leader once its member has had no leader for three election timeouts, as etcd does.
 */
final class LeaderCheck {
    private static final int MAX_TIMEOUTS = 3;

    private final Call call;
    private final V3Member member;
    private int timeouts;

    private LeaderCheck(Call call, V3Member member) {
        this.call = call;
        this.member = member;
    }

    static void start(Call call, V3Member member) {
        if (call.requiresLeader()) {
            new LeaderCheck(call, member).scheduleNext();
        }
    }

    private void scheduleNext() {
        call.schedule(member.cluster().timeouts().election(), this::check);
    }

    private void check() {
        timeouts = member.replica().leader().isPresent() ? 0 : timeouts + 1;
        if (timeouts == MAX_TIMEOUTS) {
            call.fail(new RequestException(RequestError.NO_LEADER));
        } else {
            scheduleNext();
        }
    }
}
