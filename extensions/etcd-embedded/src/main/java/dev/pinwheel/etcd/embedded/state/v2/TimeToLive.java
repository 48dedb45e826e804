package dev.pinwheel.etcd.embedded.state.v2;

import java.time.Duration;
import java.time.Instant;

/**
 * The expiration of a node, and the seconds until then.
 *
 * @param seconds rounded up; negative for an expired node
 */
public record TimeToLive(Instant expiration, long seconds) {

    static TimeToLive until(Instant expiration, Instant now) {
        Duration rest = Duration.between(now, expiration);
        // Round up, because getSeconds() rounds down.
        long seconds = rest.getNano() > 0 ? rest.getSeconds() + 1 : rest.getSeconds();
        return new TimeToLive(expiration, seconds);
    }
}
