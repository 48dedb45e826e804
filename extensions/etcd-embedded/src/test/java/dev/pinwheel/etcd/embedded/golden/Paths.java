package dev.pinwheel.etcd.embedded.golden;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds values in JSON by paths such as {@code members.0.id}. */
final class Paths {

    private Paths() {}

    /** Returns the value at the given path, or the whole body if the path is empty. */
    static Object walk(Object body, String path) {
        Object value = body;
        for (String part : path.split("\\.", -1)) {
            if (!part.isEmpty()) {
                value = value instanceof List<?> list
                        ? list.get(Integer.parseInt(part))
                        : Objects.requireNonNull(((Map<?, ?>) value).get(part), () -> path + " is not in " + body);
            }
        }
        return value;
    }
}
