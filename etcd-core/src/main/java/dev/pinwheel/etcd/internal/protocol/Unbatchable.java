package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.internal.failover.FailoverCall;
import java.util.Optional;

/** Ends a batch whose gets have to be sent individually after all (K8.4). Users never see it. */
public final class Unbatchable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * How far a batch had got when a proxy rejected it. Its gets continue from there, because starting over would
     * double the time until they fail in an outage.
     *
     * @param failover the batch's state just before the rejected attempt
     * @param startedAt when the batch began its first attempt
     * @param hasWorkingAlternative whether the batch was due for another round, after an aborted attempt (F3.1)
     */
    public record Progress(FailoverCall failover, long startedAt, boolean hasWorkingAlternative) {}

    private final transient Optional<Progress> progress;

    /** Creates an exception that makes the gets start over. */
    public Unbatchable() {
        this(Optional.empty());
    }

    public Unbatchable(Optional<Progress> progress) {
        super(null, null, false, false);
        this.progress = progress;
    }

    public Optional<Progress> progress() {
        return progress;
    }
}
