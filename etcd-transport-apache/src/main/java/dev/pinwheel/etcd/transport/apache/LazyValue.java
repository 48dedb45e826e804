package dev.pinwheel.etcd.transport.apache;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lazily creates an expensive value that is often not needed, such as the JDK's default TLS context. Thread-safe, but
 * racing threads may each create the value.
 */
final class LazyValue<T> implements Supplier<T> {
    private final Supplier<T> maker;
    private volatile @Nullable T made;

    LazyValue(Supplier<T> maker) {
        this.maker = maker;
    }

    @Override
    public T get() {
        T known = made;
        if (known == null) {
            known = maker.get();
            made = known;
        }
        return known;
    }
}
