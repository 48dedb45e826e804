package dev.pinwheel.etcd.spring.internal.reload;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.core.env.Environment;

/**
 * Resolves one value's placeholders with a limit on lookups, because expansion can be exponential. Forty properties
 * that each reference the previous one twice would take weeks.
 */
final class LimitedPlaceholders extends PropertySourcesPlaceholdersResolver {
    static final int MAX_LOOKUPS = 10_000;

    private int lookups;

    LimitedPlaceholders(Environment environment) {
        super(environment);
    }

    @Override
    protected @Nullable String resolvePlaceholder(String placeholder) {
        lookups++;
        if (hasGivenUp()) {
            throw new IllegalArgumentException("too many placeholders");
        }
        return super.resolvePlaceholder(placeholder);
    }

    boolean hasGivenUp() {
        return lookups > MAX_LOOKUPS;
    }
}
