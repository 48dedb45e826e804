package dev.pinwheel.etcd.embedded.control;

import dev.pinwheel.etcd.embedded.request.ReceivedRequest;
import dev.pinwheel.etcd.embedded.request.Requests;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The requests to which a fault applies.
 *
 * @param count how many of them; empty for all
 * @param member the name of a member; empty for all members
 */
public record FaultTarget(OptionalInt count, Optional<String> member, Requests requests) {

    boolean includes(String name) {
        return member.isEmpty() || member.get().equals(name);
    }

    boolean includes(ReceivedRequest request) {
        return includes(request.member()) && requests.match(request);
    }
}
