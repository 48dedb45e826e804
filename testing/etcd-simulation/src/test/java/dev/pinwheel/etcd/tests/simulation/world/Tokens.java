package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.spi.Headers;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The tokens that the members accept. There is one user, who may do everything. */
final class Tokens {
    private static final String PREFIX = "token.";

    private final boolean areNeeded;
    private final Map<Integer, Integer> expiredByMember = new HashMap<>();
    private int issued;

    Tokens(boolean areNeeded) {
        this.areNeeded = areNeeded;
    }

    String issue() {
        return PREFIX + ++issued;
    }

    /** Lets all tokens that exist now expire on one member. */
    void expire(int member) {
        expiredByMember.put(member, issued);
    }

    Optional<GrpcStatus> refusal(Member member, Headers headers) {
        if (!areNeeded) {
            return Optional.empty();
        }
        Optional<String> token = headers.first("token");
        if (token.isEmpty()) {
            return Optional.of(EtcdError.USER_NAME_EMPTY.exception().status());
        }
        boolean isValid = token.get().startsWith(PREFIX)
                && Integer.parseInt(token.get().substring(PREFIX.length()))
                        > expiredByMember.getOrDefault(member.index(), 0);
        return isValid
                ? Optional.empty()
                : Optional.of(EtcdError.INVALID_TOKEN.exception().status());
    }
}
