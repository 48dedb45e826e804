package dev.pinwheel.etcd.internal.v3.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.testing.Options;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A registration or an exclusive key copies only the key and value of its {@link Put}. */
class RegisteredPutCopiesTest {

    static Stream<Named<Put>> puts() {
        // returnPrevious makes no difference, because the application never sees the put's result.
        // withLease is skipped because one of its overloads needs a real lease.
        return Options.each(Put.class, () -> Put.of("key", "value"), Set.of("returnPrevious", "withLease"));
    }

    @ParameterizedTest
    @MethodSource("puts")
    void optionThatIsNotCopied_isRejected(Put put) {
        assertThat(catchThrowable(() -> RegistrationHandle.require(put, "register")))
                .withFailMessage(
                        "reject the option in RegistrationHandle.require, or copy it in ManagedKey.putOf and skip it here")
                .isInstanceOf(IllegalArgumentException.class);
    }
}
