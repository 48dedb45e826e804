package dev.pinwheel.etcd.tck.certification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pinwheel.etcd.tck.matrix.Cell;
import dev.pinwheel.etcd.tck.matrix.Event;
import dev.pinwheel.etcd.tck.matrix.Protocol;
import dev.pinwheel.etcd.tck.matrix.State;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RerunTest {

    @Test
    void wholeNumber_isTheSeed() {
        assertThat(Rerun.parseSeed("-9223372036854775808")).isEqualTo("-9223372036854775808");
    }

    @Test
    void commandForCell_selectsThatCell() throws NoSuchMethodException {
        Cell cell = new Cell(Protocol.HTTP_2, State.QUEUED, Event.GOAWAY);

        assertThat(Rerun.command(Runnable.class.getMethod("run"), List.of(cell)))
                .isEqualTo("mvn test -Dtest='*#run' -Detcd.tck.cell=HTTP_2-QUEUED-GOAWAY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "12x", "9223372036854775808"})
    void otherValue_isRefusedWithTheProperty(String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Rerun.parseSeed(value))
                .withMessageStartingWith("etcd.tck.seed is \"" + value + "\"; give ");
    }
}
