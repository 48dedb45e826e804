package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Purpose;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.v3.Prechecks;
import dev.pinwheel.etcd.internal.v3.Prechecks.Member;
import java.net.URI;

/**
 * Sends the requests that would harm a cluster's 3.4 members if a 3.5 member received them (C15.1). The {@link Calls}
 * must have a shared deadline.
 */
final class UpgradeGuard {
    private UpgradeGuard() {}

    /** Sets a password. A 3.5 member replicates only its hash, in a field that the 3.4 members ignore. */
    static <T> T setPassword(Calls calls, ApiCall<T> write) {
        Calls checked = calls;
        Member member = check(calls, write.request());
        if (member == Member.RUNS_3_4) {
            // A 3.4 member cannot tell whether others run 3.5, so the write must not fail over. That member responds
            // to the check even without a quorum, so fail over now, and check the member that will get the write.
            URI endpoint = calls.await(Prechecks.findQuorum(write.request()));
            URI target =
                    calls.context().ringHolder().current().targetsOf(endpoint).getFirst();
            checked = calls.only(target, Purpose.CLUSTER);
            member = check(checked, write.request());
        }
        return switch (member) {
            case RUNS_3_4, DENIES_USER, OTHER -> checked.await(write);
            case AHEAD_OF_3_4 -> throw upgrading(write.request(), "the password would be empty on the older ones");
        };
    }

    /** Reads the auth status. It goes through the Raft log, where it crashes members that do not know it. */
    static <T> T readStatus(Calls calls, ApiCall<T> read) {
        return switch (check(calls, read.request())) {
            case OTHER -> calls.await(read);
            case DENIES_USER -> {
                // A 3.5 member would deny the read too, but only after it has reached the log. 3.7 allows it.
                calls.await(Prechecks.requireRootBefore36(read.request()));
                yield calls.await(read);
            }
            case AHEAD_OF_3_4 -> throw upgrading(read.request(), "the older ones could crash");
            // This member would reject the read too, but a proxy could send it to a newer one.
            case RUNS_3_4 -> throw new RefusedException(Reason.OTHER, "cannot " + read.request() + " on etcd 3.4");
        };
    }

    private static Member check(Calls calls, Request request) {
        try {
            return calls.await(Prechecks.validateDowngrade(request));
        } catch (RefusedException refused) {
            return switch (refused.reason()) {
                case WRONG_PASSWORD -> throw refused;
                case PERMISSION_DENIED, NOT_FOUND -> Member.DENIES_USER;
                default -> Member.OTHER;
            };
        } catch (InvalidResponseException _) {
            return Member.OTHER; // A proxy denies the method. If it denies the request too, that call reports it.
        }
    }

    private static RefusedException upgrading(Request request, String harm) {
        return new RefusedException(
                Reason.OTHER,
                "cannot " + request + " while some members run etcd 3.4 and others 3.5, because " + harm
                        + ". Finish the upgrade first");
    }
}
