package dev.pinwheel.etcd.internal.v3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Options;
import java.lang.reflect.Constructor;
import org.junit.jupiter.api.Test;

/** {@code withoutCustomHeaders} creates a new protocol, so it would reset a setting that it doesn't know. */
class V3ProtocolCopiesTest {

    @Test
    void withoutCustomHeaders_keepsEveryOtherSetting() throws ReflectiveOperationException {
        for (Constructor<?> constructor : V3Protocol.class.getConstructors()) {
            V3Protocol protocol = create(constructor, CustomHeaders.NONE.with("Authorization", "Bearer token"));

            assertThat(protocol.withoutCustomHeaders())
                    .as("V3Protocol.withoutCustomHeaders must copy the setting")
                    .usingRecursiveComparison()
                    .isEqualTo(create(constructor, CustomHeaders.NONE));
        }
    }

    private static V3Protocol create(Constructor<?> constructor, CustomHeaders headers)
            throws ReflectiveOperationException {
        return (V3Protocol) constructor.newInstance(Options.arguments(constructor, headers));
    }
}
