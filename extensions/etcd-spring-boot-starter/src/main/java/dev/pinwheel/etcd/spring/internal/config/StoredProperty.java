package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spi.ServerText;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.PropertySource;

/** A property as it is in etcd, before anything decrypts it or resolves its placeholders. */
public record StoredProperty(String name, Object value, KeyOrigin origin) {
    /**
     * Returns the source's properties from etcd. Reads the backing map directly, so it also works if a library such as
     * Jasypt has wrapped the source.
     */
    public static Stream<StoredProperty> in(PropertySource<?> source) {
        if (!(source.getSource() instanceof Map<?, ?> map)) {
            return Stream.empty();
        }
        return map.entrySet().stream().mapMulti((entry, result) -> {
            if (entry.getValue() instanceof OriginTrackedValue value && value.getOrigin() instanceof KeyOrigin origin) {
                result.accept(new StoredProperty(entry.getKey().toString(), value.getValue(), origin));
            }
        });
    }

    /** Returns whether the value has Spring Cloud's or Jasypt's prefix for encrypted values. */
    public boolean isEncrypted() {
        return value instanceof String text && (text.startsWith(Decryption.PREFIX) || text.startsWith("ENC("));
    }

    @Override
    public String toString() {
        return ServerText.printable(name) + " in " + origin;
    }
}
