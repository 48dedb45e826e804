package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Authorization;
import dev.pinwheel.etcd.internal.engine.ClusterIdentity;
import dev.pinwheel.etcd.internal.engine.ClusterIdentity.Known;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.protocol.Origin;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the targets of a new client for their cluster, so that the client belongs to that of most of them (C10). Calls
 * wait for that only briefly. If most targets answer later and name another cluster, the client follows them.
 */
final class FirstProbes {
    private static final int MIN_MAJORITY = 2;
    private static final Duration AFTER_FIRST_ANSWER = Duration.ofMillis(100);
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);

    private final Timer timer;
    private final Probes probes;
    private final ForeignMembers foreign;
    private final ClusterIdentity identity;
    private final int changesBefore;
    private final List<URI> targets;
    private final CompletableFuture<Boolean> mayCall = new CompletableFuture<>();

    // Only the timer's thread uses the fields below.
    private final Map<URI, Origin> answers = new LinkedHashMap<>();
    private int ended;

    FirstProbes(Timer timer, Probes probes, ClusterIdentity identity, ForeignMembers foreign, List<URI> targets) {
        this.timer = timer;
        this.probes = probes;
        this.foreign = foreign;
        this.identity = identity;
        this.changesBefore = identity.known().changes();
        this.targets = targets;
    }

    /** Sends the probes. The future ends when calls may begin. */
    CompletableFuture<Boolean> send(Pauses pauses) {
        if (!probes.checksIdentity() || Targets.serverCount(targets) <= MIN_MAJORITY) {
            return CompletableFuture.completedFuture(true); // One server cannot be outvoted by one other.
        }
        for (URI target : targets) {
            Futures.onSuccess(
                    probes.origin(target, PROBE_TIMEOUT),
                    origin -> timer.after(Duration.ZERO, () -> probed(target, origin)));
        }
        return pauses.completeAfter(MAX_WAIT, mayCall, true);
    }

    private void probed(URI target, Optional<Origin> origin) {
        ended++;
        origin.filter(one -> one.cluster() != 0).ifPresent(one -> answers.put(target, one));
        boolean isMajority = mostNamed()
                .filter(most -> 2 * votes(most.cluster()) > Targets.serverCount(targets))
                .isPresent();
        if (mayCall.isDone() || isMajority || ended == targets.size()) {
            decide();
        } else if (origin.isPresent()) {
            awaitOthers();
        }
    }

    /** A member that has lost its disk needs no login, and so is the first to answer. */
    private void awaitOthers() {
        Authorization authorization = probes.options().shared().authorization();
        String token = authorization.value();
        timer.after(AFTER_FIRST_ANSWER, () -> {
            if (!mayCall.isDone() && (authorization.isLoggingIn() || !token.equals(authorization.value()))) {
                awaitOthers();
            } else {
                decide();
            }
        });
    }

    private void decide() {
        Known known = identity.known();
        if (known.changes() == changesBefore) {
            mostNamed()
                    .filter(most -> !identity.accepts(most))
                    .filter(most -> votes(most.cluster()) > Math.max(1, votes(known.id())))
                    .ifPresent(most -> identity.follow(known, most.cluster(), "most endpoints belong to it"));
            answers.forEach(foreign::check);
        }
        mayCall.complete(true);
    }

    /** Of equal ones, the first to answer. */
    private Optional<Origin> mostNamed() {
        return answers.values().stream()
                .reduce((one, other) -> votes(other.cluster()) > votes(one.cluster()) ? other : one);
    }

    private long votes(long cluster) {
        return Targets.serverCount(answers.entrySet().stream()
                .filter(answer -> answer.getValue().cluster() == cluster)
                .map(Map.Entry::getKey)
                .toList());
    }
}
