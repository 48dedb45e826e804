package dev.pinwheel.etcd.v2.keys;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The change that an event or a response describes. */
public enum Action {
    /** The key was read. */
    GET("get"),
    /** The key was written, whether it existed or not. */
    SET("set"),
    /** The key was created. */
    CREATE("create"),
    /** An existing key was written. */
    UPDATE("update"),
    /** The key was written after its value or index matched. */
    COMPARE_AND_SWAP("compareAndSwap"),
    /** The key was deleted after its value or index matched. */
    COMPARE_AND_DELETE("compareAndDelete"),
    /** The key was deleted. */
    DELETE("delete"),
    /** The cluster deleted the key because its TTL expired. */
    EXPIRE("expire");

    private static final Map<String, Action> BY_WIRE_NAME =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(Action::wireName, Function.identity()));

    private final String wireName;

    Action(String wireName) {
        this.wireName = wireName;
    }

    /** Returns the name in etcd's JSON, such as "compareAndSwap". */
    public String wireName() {
        return wireName;
    }

    /** Returns the action with this name in etcd's JSON, if there is one. */
    public static Optional<Action> ofWireName(String wireName) {
        return Optional.ofNullable(BY_WIRE_NAME.get(wireName));
    }
}
