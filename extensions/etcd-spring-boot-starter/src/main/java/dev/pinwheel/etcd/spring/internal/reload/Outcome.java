package dev.pinwheel.etcd.spring.internal.reload;

import java.util.List;

/** How a read of the imports has ended. No text has a value from etcd. */
sealed interface Outcome {
    /** The application has what is in etcd. The list is empty if nothing has changed. */
    record Applied(List<String> names) implements Outcome {}

    record Refused(String reason) implements Outcome {}

    record NotRead(String reason) implements Outcome {}
}
