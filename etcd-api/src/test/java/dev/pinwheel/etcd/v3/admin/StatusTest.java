package dev.pinwheel.etcd.v3.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.v3.admin.Maintenance.Status;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class StatusTest {

    @Test // E10
    void toString_makesTheServersTextPrintableAndShort() {
        String text = "3.6\n\033[2J" + "x".repeat(1_000);
        Status status = Status.builder()
                .version(text)
                .errors(Collections.nCopies(100, text))
                .build();

        assertThat(status.toString()).doesNotContain("\n", "\033").hasSizeLessThan(520);
        assertThat(status.version()).isEqualTo(text);
    }
}
