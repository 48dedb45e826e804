package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.internal.failover.BackOff;
import dev.pinwheel.etcd.internal.protocol.RefusedLogin;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The back-off after refused logins, each of which costs etcd a password hash (K4.5). Each target has its own, because
 * one of them may belong to another cluster, with other passwords. For one thread at a time.
 */
final class RefusedLogins {
    private static final Duration MAX_BACK_OFF = Duration.ofSeconds(5);

    private record Refusal(Credentials credentials, RefusedLogin result, int count, Deadline backOff) {}

    private final Environment environment;
    private final Map<URI, Refusal> byTarget = new HashMap<>();

    RefusedLogins(Environment environment) {
        this.environment = environment;
    }

    /** Returns the last refusal of these credentials, if it is too early to try them again. */
    Optional<RefusedLogin> recent(URI target, Credentials credentials) {
        return last(target, credentials)
                .filter(last -> !last.backOff().left().isZero())
                .map(Refusal::result);
    }

    void add(URI target, Credentials credentials, RefusedLogin result) {
        int count = last(target, credentials).map(Refusal::count).orElse(0) + 1;
        Duration time = Collections.min(List.of(BackOff.before(count, environment.random()), MAX_BACK_OFF));
        byTarget.put(target, new Refusal(credentials, result, count, Deadline.in(environment.runtime(), time)));
    }

    void clear() {
        byTarget.clear();
    }

    private Optional<Refusal> last(URI target, Credentials credentials) {
        return Optional.ofNullable(byTarget.get(target))
                .filter(last -> last.credentials().equals(credentials));
    }
}
