package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spi.ServerText;
import org.springframework.boot.origin.Origin;

/** The key that a property comes from, for messages and the actuator. */
record KeyOrigin(String key) implements Origin {
    @Override
    public String toString() {
        return "etcd key \"" + ServerText.printable(key) + "\"";
    }
}
