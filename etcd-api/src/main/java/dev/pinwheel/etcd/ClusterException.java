package dev.pinwheel.etcd;

import java.io.Serial;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * No endpoint could serve the call, or the client had to stop because a retry might apply a write twice.
 *
 * <p>The message has one line for each failure, in the order of the attempts:
 *
 * <pre>
 * PUT /v2/keys/config/flags failed (3 of 3 endpoints tried, outcome UNKNOWN: the write may have been applied)
 *   1. http://10.0.0.1:2379  cannot connect: Connection refused
 *   2. http://10.0.0.2:2379  the response body stalled for 2 s (see responseTimeout)
 *   3. http://10.0.0.3:2379  503: etcdserver: no leader (code 301)
 * </pre>
 */
public final class ClusterException extends EtcdException {
    @Serial
    private static final long serialVersionUID = 1L;

    // Declared as ArrayList because the List interface is not Serializable.
    private final ArrayList<EndpointFailure> failures;

    /** Creates an exception whose message starts with the headline and lists the failures. */
    public ClusterException(String headline, List<EndpointFailure> failures, Outcome outcome) {
        this(headline, failures, outcome, null);
    }

    /** Creates an exception that also has a cause unrelated to the endpoints. */
    public ClusterException(
            String headline, List<EndpointFailure> failures, Outcome outcome, @Nullable Throwable cause) {
        super(describe(headline, failures), outcome, cause);
        this.failures = new ArrayList<>(failures);
        for (EndpointFailure failure : failures) {
            if (failure instanceof EndpointFailure.NotSent notSent) {
                addSuppressed(notSent.error());
            } else if (failure instanceof EndpointFailure.Interrupted interrupted) {
                addSuppressed(interrupted.error());
            }
        }
    }

    /**
     * Creates an exception for a write whose result is missing, but for which the client knows, or will find out,
     * whether it was applied.
     */
    public ClusterException(String message, CompletableFuture<Boolean> wasApplied) {
        super(message, wasApplied);
        this.failures = new ArrayList<>();
    }

    /** Returns why each endpoint failed, in the order of the attempts. */
    public List<EndpointFailure> failures() {
        return List.copyOf(failures);
    }

    private static String describe(String headline, List<EndpointFailure> failures) {
        StringBuilder text = new StringBuilder(headline);
        int number = 0;
        for (EndpointFailure failure : failures) {
            text.append("\n  ")
                    .append(++number)
                    .append(". ")
                    .append(failure.endpoint())
                    .append("  ")
                    .append(failure.description());
        }
        return text.toString();
    }
}
