package dev.pinwheel.etcd.internal.v3.once;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Changed;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.FirstChange;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Found;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Plain;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Applied;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Cause;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.NotApplied;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Request;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Unknown;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests individual state transitions. {@link ModelCheckTest} verifies the protocol as a whole. */
class WriteStateTest {
    private static final WriteState SENT = WriteState.begin(5);
    private static final WriteState RESET = WriteState.beginAfterRefusal(5);
    private static final WriteState OPEN = SENT.after(Plain.UNANSWERED);
    private static final WriteState FENCED = OPEN.givenUp();
    private static final WriteState FULL = SENT.after(Plain.OUT_OF_SPACE);
    private static final WriteState LOST = OPEN.after(new Found(9, 0, GuardMark.MISSING));

    static Stream<Arguments> decisions() {
        return Stream.of(
                Arguments.of(WriteState.begin(0), new Changed(5, GuardMark.MADE), Request.WRITE),
                Arguments.of(SENT, new Changed(6, GuardMark.APPLIED), new Applied(6, false)),
                Arguments.of(SENT, new Found(9, 5, GuardMark.APPLIED), new NotApplied(Cause.CONDITIONS, false)),
                Arguments.of(OPEN, new Found(9, 5, GuardMark.APPLIED), Request.FENCE),
                Arguments.of(OPEN, new Found(9, 7, GuardMark.APPLIED_OTHERWISE), new Applied(7, true)),
                Arguments.of(SENT, new Found(9, 0, GuardMark.MISSING), Request.MAKE_GUARD),
                Arguments.of(OPEN, new Found(9, 7, GuardMark.MADE), Request.READ_HISTORY),
                Arguments.of(OPEN, new Found(3, 2, GuardMark.APPLIED), Request.MAKE_GUARD),
                Arguments.of(SENT, Plain.REFUSED, new NotApplied(Cause.REFUSED, true)),
                Arguments.of(SENT, new Found(9, 7, GuardMark.APPLIED), new Applied(7, false)),
                Arguments.of(RESET, new Found(9, 7, GuardMark.APPLIED), Request.WRITE),
                Arguments.of(RESET, new Changed(7, GuardMark.FENCED), Request.WRITE),
                Arguments.of(RESET, Plain.OUT_OF_SPACE, new NotApplied(Cause.REFUSED, true)),
                Arguments.of(OPEN, Plain.REFUSED, Request.FENCE),
                Arguments.of(FENCED, new Changed(8, GuardMark.FENCED), new NotApplied(Cause.GIVEN_UP, false)),
                Arguments.of(FENCED, new Found(9, 8, GuardMark.FENCED), new NotApplied(Cause.GIVEN_UP, false)),
                Arguments.of(FENCED, Plain.REFUSED, Request.DELETE_GUARD),
                Arguments.of(SENT, Plain.OUT_OF_SPACE, Request.DELETE_GUARD),
                Arguments.of(FULL, new Changed(8, GuardMark.MISSING), new NotApplied(Cause.REFUSED, false)),
                Arguments.of(FULL, new Found(9, 8, GuardMark.APPLIED), new Applied(8, false)),
                Arguments.of(WriteState.begin(0), Plain.OUT_OF_SPACE, new NotApplied(Cause.REFUSED, false)),
                Arguments.of(LOST, new FirstChange(6, GuardMark.APPLIED), new Applied(6, false)),
                Arguments.of(LOST, new FirstChange(6, GuardMark.MISSING), Request.MAKE_GUARD),
                Arguments.of(LOST, new Found(9, 5, GuardMark.MADE), Request.FENCE),
                Arguments.of(LOST, Plain.COMPACTED, new Unknown()));
    }

    @ParameterizedTest
    @MethodSource("decisions")
    void answer_decidesWhatComesNext(WriteState state, GuardObservation answer, WriteTask next) {
        assertThat(state.after(answer).task()).isEqualTo(next);
    }
}
