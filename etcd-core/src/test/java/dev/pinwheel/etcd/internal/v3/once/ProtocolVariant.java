package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Found;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Plain;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Request;

/** The correct exactly-once protocol ({@code ALL}), and deliberately broken variants that each omit one rule. */
enum ProtocolVariant {
    ALL,
    WRITE_ONLY_COMPARES,
    FENCE_ONLY_READS,
    OUT_OF_SPACE_MEANS_NOT_APPLIED,
    NO_FENCE_AFTER_A_REFUSAL,
    NO_RESET_AFTER_A_REFUSAL,
    FIRST_ATTEMPT_IGNORES_A_MARK,
    LOST_GUARD_MEANS_NOT_APPLIED,
    VERSIONS_INSTEAD_OF_REVISIONS,
    NEW_GUARD_LOOKS_LIKE_A_WRITE,
    NAME_OF_A_LOST_GUARD_IS_USED_AGAIN;

    /** Returns the client's next state after a response, under this variant of the protocol. */
    WriteState after(WriteState state, GuardObservation answer) {
        if (this == NO_FENCE_AFTER_A_REFUSAL && state.task() == Request.WRITE && isNegative(state, answer)) {
            return new WriteState(state.task(), state.guardRevision(), false, state.cause()).after(answer);
        }
        if (this == OUT_OF_SPACE_MEANS_NOT_APPLIED && answer == Plain.OUT_OF_SPACE) {
            return state.after(Plain.REFUSED);
        }
        if (this == FIRST_ATTEMPT_IGNORES_A_MARK
                && state.task() == Request.WRITE
                && !state.isInDoubt()
                && answer instanceof Found found
                && found.revision() > state.guardRevision()) {
            return WriteState.beginAfterRefusal(state.guardRevision()).after(answer);
        }
        WriteState next = state.after(answer);
        return this == LOST_GUARD_MEANS_NOT_APPLIED && next.task() == Request.READ_HISTORY
                ? next.after(Plain.RESTORED)
                : next;
    }

    private static boolean isNegative(WriteState state, GuardObservation answer) {
        return answer == Plain.REFUSED || (answer instanceof Found found && found.revision() == state.guardRevision());
    }
}
