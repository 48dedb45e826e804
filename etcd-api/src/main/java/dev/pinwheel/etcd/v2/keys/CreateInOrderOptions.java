package dev.pinwheel.etcd.v2.keys;

import dev.pinwheel.etcd.CheckReturnValue;
import java.time.Duration;
import java.util.Optional;

/**
 * Options for {@link KeysApi#createInOrder}. Immutable.
 *
 * @param ttl the time to live (TTL), rounded up to whole seconds
 * @param isNoValueOnSuccess whether the response omits the node, including the generated key
 */
public record CreateInOrderOptions(Optional<Duration> ttl, boolean isNoValueOnSuccess) {
    private static final CreateInOrderOptions NONE = new CreateInOrderOptions(Optional.empty(), false);

    /**
     * Checks the options.
     *
     * @throws IllegalArgumentException if the TTL is not positive, or longer than 200 years
     */
    public CreateInOrderOptions {
        ttl.ifPresent(Condition::ttl);
    }

    /** Returns the default: the node does not expire. */
    public static CreateInOrderOptions none() {
        return NONE;
    }

    /**
     * Sets the node's TTL.
     *
     * @throws IllegalArgumentException if the TTL is not positive, or longer than 200 years
     */
    public static CreateInOrderOptions ttl(Duration ttl) {
        return NONE.withTtl(ttl);
    }

    /**
     * Sets the node's TTL. By default, the node does not expire.
     *
     * @throws IllegalArgumentException if the TTL is not positive, or longer than 200 years
     */
    @CheckReturnValue
    public CreateInOrderOptions withTtl(Duration ttl) {
        return new CreateInOrderOptions(Optional.of(ttl), isNoValueOnSuccess);
    }

    /** Omits the node from the response. Requires etcd 3.1 or later. By default, the response contains the node. */
    @CheckReturnValue
    public CreateInOrderOptions withNoValueOnSuccess() {
        return new CreateInOrderOptions(ttl, true);
    }
}
