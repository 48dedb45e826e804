package dev.pinwheel.etcd;

import java.net.URI;
import java.time.Duration;

/**
 * An event about one of a client's endpoints. See {@link ClientListener}.
 *
 * <p>Immutable. Only the client implements this interface; later versions may add methods.
 */
public interface EndpointEvent {

    /** Returns the endpoint as it was configured, even if it redirected the client to another server. */
    URI endpoint();

    /** Returns the method and path of the request, such as {@code GET /v2/keys/foo}, without query and body. */
    String call();

    /** Returns a duration. Each {@link ClientListener} method documents what it measures. */
    Duration duration();

    /** Returns a one-line description of what happened, without credentials. */
    String reason();
}
