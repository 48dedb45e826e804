package dev.pinwheel.etcd.v2.keys;

import java.time.Duration;
import java.util.Optional;

/**
 * Options for {@link KeysApi#createInOrder}. Immutable.
 *
 * @param ttl the time to live, rounded up to whole seconds
 * @param isNoValueOnSuccess whether the response leaves out the node, and so the new key
 */
public record CreateInOrderOptions(Optional<Duration> ttl, boolean isNoValueOnSuccess) {
    private static final CreateInOrderOptions NONE = new CreateInOrderOptions(Optional.empty(), false);

    /**
     * Checks the options.
     *
     * @throws IllegalArgumentException if the time to live is not positive, or longer than 200 years
     */
    public CreateInOrderOptions {
        ttl.ifPresent(Condition::ttl);
    }

    /** Returns the default: the node does not expire. */
    public static CreateInOrderOptions none() {
        return NONE;
    }

    /**
     * Lets the node expire.
     *
     * @throws IllegalArgumentException if the time to live is not positive, or longer than 200 years
     */
    public static CreateInOrderOptions ttl(Duration ttl) {
        return NONE.withTtl(ttl);
    }

    /**
     * Lets the node expire. By default, it does not expire.
     *
     * @throws IllegalArgumentException if the time to live is not positive, or longer than 200 years
     */
    public CreateInOrderOptions withTtl(Duration ttl) {
        return new CreateInOrderOptions(Optional.of(ttl), isNoValueOnSuccess);
    }

    /** Leaves the node out of the response. Needs etcd 3.1 or later. By default, the response contains the node. */
    public CreateInOrderOptions withNoValueOnSuccess() {
        return new CreateInOrderOptions(ttl, true);
    }
}
