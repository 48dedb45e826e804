package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spi.ServerText;
import org.springframework.boot.origin.Origin;

/**
 * The key that a property comes from, for messages and the actuator.
 *
 * @param hasDoubtfulName whether the property's name may be a part of a value, such as a line of a pasted private key
 */
public record KeyOrigin(String key, boolean hasDoubtfulName) implements Origin {
    KeyOrigin(String key) {
        this(key, false);
    }

    @Override
    public String toString() {
        return "etcd key \"" + ServerText.printable(key) + "\"";
    }
}
