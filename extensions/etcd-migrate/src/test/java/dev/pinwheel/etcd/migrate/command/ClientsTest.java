package dev.pinwheel.etcd.migrate.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientsTest {

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
    void passwordFile_asEditorsSaveIt_hasThePassword(Charset charset, boolean hasMark, @TempDir Path dir)
            throws IOException {
        String text = (hasMark ? "\uFEFF" : "") + " Grüße €\r\nsecond line\r\n";

        assertThat(Clients.firstLineOf(Files.writeString(dir.resolve("password"), text, charset)))
                .isEqualTo(" Grüße €");
    }
}
