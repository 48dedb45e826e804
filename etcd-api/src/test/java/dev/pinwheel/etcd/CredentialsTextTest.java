package dev.pinwheel.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsTextTest {
    @ParameterizedTest // E9
    @ValueSource(strings = {"ann:secret", "ann:two:parts", "ann:two\nlines"})
    void passwordInUserName_isHiddenOnlyInTheText(String name) {
        Credentials credentials = new Credentials(name, "secret");

        assertThat(credentials).hasToString("Credentials[ann:***, password not shown]");
        assertThat(credentials.userName()).isEqualTo(name);
    }
}
