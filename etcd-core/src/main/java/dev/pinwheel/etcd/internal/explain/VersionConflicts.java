package dev.pinwheel.etcd.internal.explain;

import dev.pinwheel.etcd.spi.ServerText;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains a {@link LinkageError} from a transport, which would otherwise look like an etcd outage. */
public final class VersionConflicts {
    private static final int MAX_CAUSES = 10; // A chain of causes can be circular.

    private VersionConflicts() {}

    /** Returns the error and its likely cause in one line. */
    public static String explain(LinkageError error) {
        return "the transport failed with " + ServerText.printable(error.toString())
                + ". This usually means a version conflict on the class path."
                + " Check the versions of the HTTP library and its dependencies,"
                + " for example with mvn dependency:tree";
    }

    /** Explains the failure if one of its causes is a {@code LinkageError}. */
    static Optional<String> find(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(LinkageError.class::isInstance)
                .map(cause -> explain((LinkageError) cause))
                .findFirst();
    }
}
