package dev.pinwheel.etcd.tck.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class CellTest {
    @Test
    void numberOfCells_matchesTheGuide() throws IOException {
        assertThat(Files.readString(Path.of("../docs/transports/tck.md")))
                .contains(Cell.all().size() + " cells");
    }

    @Test
    void id_selectsItsCell() {
        assertThat(Cell.sample())
                .allSatisfy(cell -> assertThat(Cell.parse(cell.id())).isEqualTo(cell));
    }

    @Test
    void idOfImpossibleCell_isRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Cell.parse("HTTP_1-IDLE-GOAWAY"))
                .withMessageStartingWith("etcd.tck.cell must name a cell of the matrix: \"HTTP_1-IDLE-GOAWAY\"");
    }

    @Test
    void sample_coversEveryProtocolStateAndEvent() {
        List<Cell> sample = Cell.sample();
        assertThat(sample).extracting(Cell::protocol).contains(Protocol.values());
        assertThat(sample).extracting(Cell::state).contains(State.values());
        assertThat(sample).extracting(Cell::event).contains(Event.values());
    }
}
