package dev.pinwheel.etcd.internal.v3;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrpcStatusTest {
    @ParameterizedTest
    @CsvSource({
        "etcdserver: no leader, etcdserver: no leader",
        "100%25 of caf%C3%a9, 100% of café",
        "% %4 %zz %, % %4 %zz %",
        "é%20%F0%9F%99%82, é 🙂",
        "%25%32%30, %20",
        "1+1 %+1 %-1 %%41, 1+1 %+1 %-1 %A",
        "%ff%c3 a, \ufffd\ufffd a"
    })
    void text_isDecoded(String header, String text) {
        assertThat(GrpcStatus.decode(header)).isEqualTo(text);
    }
}
