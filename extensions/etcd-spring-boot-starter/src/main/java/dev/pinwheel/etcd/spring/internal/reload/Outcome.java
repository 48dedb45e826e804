package dev.pinwheel.etcd.spring.internal.reload;

import java.util.List;

/** The outcome of a reload. Its strings never contain a value from etcd. */
sealed interface Outcome {
    /** The application is up to date with etcd. {@code names} lists the changed properties, if any. */
    record Applied(List<String> names) implements Outcome {}

    record Refused(String reason) implements Outcome {}

    record NotRead(String reason) implements Outcome {}

    /** The request timed out while the application's beans held up the reload, which continues. */
    record Blocked(String reason) implements Outcome {}
}
