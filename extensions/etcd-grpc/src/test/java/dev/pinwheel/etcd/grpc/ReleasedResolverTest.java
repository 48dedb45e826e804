package dev.pinwheel.etcd.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Checks compatibility with the resolver's first release, 0.10, using stored entries and a compiled program. */
class ReleasedResolverTest {
    @ParameterizedTest
    @CsvFileSource(resources = "/released/stored-ad3f58e7.txt", delimiter = ' ')
    void storedEntry_isReadAndWrittenAsReleased(String writer, String address, String key, String value) {
        assertThat(Entries.read(KeyValue.of(key, value)).map(read -> read.getHostString() + ":" + read.getPort()))
                .contains(address);

        if (!writer.equals("other")) {
            Put entry = EtcdNameResolverProvider.entry("services/shop", address);
            assertThat(entry.keyBytes().utf8()).isEqualTo(key);
            assertThat(entry.valueBytes().utf8()).isEqualTo(value);
        }
    }

    /** The program in the jar throws if any of its results is wrong. */
    @Test
    @Tag("programs")
    void releasedProgram_runs() throws Exception {
        URL[] path = {getClass().getResource("/released/programs-0.10.0.jar")};
        try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
            Method main = loader.loadClass("Resolving").getMethod("main", String[].class);

            assertThatCode(() -> main.invoke(null, (Object) new String[0])).doesNotThrowAnyException();
        }
    }
}
