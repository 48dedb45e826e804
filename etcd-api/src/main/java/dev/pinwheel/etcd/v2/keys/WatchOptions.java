package dev.pinwheel.etcd.v2.keys;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import java.util.Optional;

/**
 * Options for {@link KeysApi#watcher}. Immutable. Start with a static method and add more:
 * {@code WatchOptions.recursive().withAfter(response.index())}.
 *
 * @param isRecursive whether to watch everything below the key, too. Hidden nodes, whose names begin with an
 *     underscore, are left out
 * @param start the position after which the watch starts; empty to start now
 * @param onGap what to do if changes may be missing
 */
public record WatchOptions(boolean isRecursive, Optional<WatchPosition> start, OnGap onGap) {
    private static final WatchOptions NONE = new WatchOptions(false, Optional.empty(), OnGap.FAIL);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the position is one of the v3 API
     */
    public WatchOptions {
        requireNonNull(onGap, "onGap");
        start.ifPresent(WatchOptions::requireV2);
    }

    private static void requireV2(WatchPosition position) {
        if (position.api() != ApiVersion.V2) {
            throw new IllegalArgumentException(
                    position + " is a position of the v3 API, which counts differently; give one of a v2 watch");
        }
    }

    /** Returns the default: watch one key from now on, and throw an exception if changes may be missing. */
    public static WatchOptions none() {
        return NONE;
    }

    /** Watches everything below the key, too. */
    public static WatchOptions recursive() {
        return NONE.withRecursive();
    }

    /**
     * Starts after an index. See {@link #withAfter}.
     *
     * @throws IllegalArgumentException if the index is negative
     */
    public static WatchOptions after(long index) {
        return NONE.withAfter(index);
    }

    /**
     * Continues after the position of another watch. See {@link #withFrom}.
     *
     * @throws IllegalArgumentException if the position is one of the v3 API
     */
    public static WatchOptions from(WatchPosition position) {
        return NONE.withFrom(position);
    }

    /** Watches everything below the key, too. By default, a watch covers only the key. */
    public WatchOptions withRecursive() {
        return new WatchOptions(true, start, onGap);
    }

    /**
     * Starts after an index, in whichever cluster responds. By default, a watch starts now.
     *
     * <p>An index that the servers no longer remember leads to a gap. So does an index that the cluster has not reached
     * yet, because the cluster must have been restored from a backup.
     *
     * @param index the last index that the watch leaves out, such as {@link KeysResponse#index()} of an earlier read
     * @throws IllegalArgumentException if the index is negative
     */
    public WatchOptions withAfter(long index) {
        return withFrom(new WatchPosition(ApiVersion.V2, "", index));
    }

    /**
     * Continues after the position of another watch. If the position is from another cluster, the watch starts with a
     * gap. By default, a watch starts now.
     *
     * @param position such as {@link WatchEvent#position()} of the last event that you have processed
     * @throws IllegalArgumentException if the position is one of the v3 API
     */
    public WatchOptions withFrom(WatchPosition position) {
        return new WatchOptions(isRecursive, Optional.of(position), onGap);
    }

    /** Sets what to do if changes may be missing. The default is {@link OnGap#FAIL}. */
    public WatchOptions withOnGap(OnGap choice) {
        return new WatchOptions(isRecursive, start, choice);
    }
}
