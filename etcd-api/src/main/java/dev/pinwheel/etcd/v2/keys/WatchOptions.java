package dev.pinwheel.etcd.v2.keys;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import java.util.Optional;

/**
 * Options for {@link KeysApi#watcher}. Immutable. Start with a static factory method and chain other options:
 * {@code WatchOptions.recursive().withAfter(response.index())}.
 *
 * @param isRecursive whether to also watch everything under the key, except hidden nodes, whose names start with an
 *     underscore
 * @param start the position after which the watch starts; empty to start now
 * @param onGap what to do if changes may be missing
 */
public record WatchOptions(boolean isRecursive, Optional<WatchPosition> start, OnGap onGap) {
    private static final WatchOptions NONE = new WatchOptions(false, Optional.empty(), OnGap.FAIL);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the position comes from the v3 API
     */
    public WatchOptions {
        requireNonNull(onGap, "onGap");
        start.ifPresent(WatchOptions::requireV2);
    }

    private static void requireV2(WatchPosition position) {
        if (position.api() != ApiVersion.V2) {
            throw new IllegalArgumentException(
                    "a v2 watch cannot start from a v3 position: " + position + ". Use a position from the v2 API");
        }
    }

    /** Returns the default: watch one key from now on, and throw an exception if changes may be missing. */
    public static WatchOptions none() {
        return NONE;
    }

    /** Also watches everything under the key, except hidden nodes. */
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
     * Resumes from another watch's position. See {@link #withFrom}.
     *
     * @throws IllegalArgumentException if the position comes from the v3 API
     */
    public static WatchOptions from(WatchPosition position) {
        return NONE.withFrom(position);
    }

    /** Also watches everything under the key, except hidden nodes. By default, a watch covers only the key. */
    @CheckReturnValue
    public WatchOptions withRecursive() {
        return new WatchOptions(true, start, onGap);
    }

    /**
     * Starts after an index, in whichever cluster responds. By default, a watch starts now.
     *
     * <p>The watch reports a gap if the index is no longer in the servers' history. It also reports a gap if the
     * cluster has not reached the index yet, because it assumes that the cluster was restored from a backup.
     *
     * @param index the last index that the watch skips, such as {@link KeysResponse#index()} of an earlier read
     * @throws IllegalArgumentException if the index is negative
     */
    @CheckReturnValue
    public WatchOptions withAfter(long index) {
        return withFrom(new WatchPosition(ApiVersion.V2, "", index));
    }

    /**
     * Resumes from another watch's position. If the position is from another cluster, the watch starts with a gap. By
     * default, a watch starts now.
     *
     * @param position such as {@link WatchEvent#position()} of the last event that you have processed
     * @throws IllegalArgumentException if the position comes from the v3 API
     */
    @CheckReturnValue
    public WatchOptions withFrom(WatchPosition position) {
        return new WatchOptions(isRecursive, Optional.of(position), onGap);
    }

    /** Sets what to do if changes may be missing. The default is {@link OnGap#FAIL}. */
    @CheckReturnValue
    public WatchOptions withOnGap(OnGap choice) {
        return new WatchOptions(isRecursive, start, choice);
    }
}
