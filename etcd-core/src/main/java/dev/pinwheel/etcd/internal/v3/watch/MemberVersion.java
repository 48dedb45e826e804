package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Call;
import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.Connection;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.CallResult;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.MemberCalls;
import java.net.URI;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The known bugs of a member's etcd version that watches have to work around.
 *
 * @param losesDeletions whether a compaction at revision R drops the delete events at R, although a watch may still
 *     start at R. Releases before 3.4.34 and 3.5.16 always do (etcd issue 18089), and those before 3.4.36 and 3.5.18
 *     still can (etcd issue 19179)
 * @param defersNotifications whether the member may compute a progress notification while it creates a watch. Releases
 *     3.4.25 to 3.4.30 and 3.5.8 to 3.5.12 postpone a progress request that they cannot answer immediately (fixed by
 *     etcd pull requests 17567 and 17566). The flag is also set for earlier releases, whose notifications are never
 *     trusted
 * @param stopsAfterDenial whether the member stops reading a stream's requests once it has denied a watch, without
 *     ending the stream. Releases 3.4.0 to 3.4.7 do (etcd issue 11708)
 */
record MemberVersion(boolean losesDeletions, boolean defersNotifications, boolean stopsAfterDenial) {
    static final MemberVersion UNKNOWN = new MemberVersion(true, true, false);
    static final MemberVersion RECENT = new MemberVersion(false, false, false);

    private static final Pattern NUMBERS = Pattern.compile("([0-9]{1,9})\\.([0-9]{1,9})\\.([0-9]{1,9})");
    private static final ApiCall<MemberVersion> STATUS =
            MemberCalls.status(CallKind.LOCAL_READ, "status request").map(status -> of(status.version()));

    /**
     * Returns whether the member may skip compacted revisions instead of cancelling the watch. It does so if its queue
     * for the stream is full, as when more than 128 watches resume together (etcd issue 17529). The fix came in the
     * same releases as the one for {@link #defersNotifications}.
     */
    boolean hidesCompactions() {
        return defersNotifications;
    }

    /** Parses a version such as "3.5.17". Returns {@link #UNKNOWN} if it is malformed. */
    static MemberVersion of(String text) {
        Matcher numbers = NUMBERS.matcher(text);
        if (!numbers.lookingAt()) {
            return UNKNOWN;
        }
        int[] version = new int[3];
        Arrays.setAll(version, i -> Integer.parseInt(numbers.group(i + 1)));
        boolean stopsAfterDenial = version[0] == 3 && version[1] == 4 && version[2] < 8;
        return new MemberVersion(isBefore(version, 36, 18), isBefore(version, 31, 13), stopsAfterDenial);
    }

    private static boolean isBefore(int[] version, int patchOf34, int patchOf35) {
        int[] fixed = version[1] == 5 ? new int[] {3, 5, patchOf35} : new int[] {3, 4, patchOf34};
        return Arrays.compare(version, fixed) < 0;
    }

    /**
     * Asks an endpoint for its version, without credentials. Calls {@code then} with {@link #UNKNOWN} if the endpoint
     * does not report a version.
     *
     * @param lane the watch's lane, if any. Behind a load balancer, the main connection may lead to another member
     */
    static void ask(CallContext context, URI endpoint, Optional<Connection> lane, Consumer<MemberVersion> then) {
        Futures.onSuccess(
                new Call(context.probing(endpoint), STATUS.request(), lane).start(),
                result -> then.accept(read(result)));
    }

    private static MemberVersion read(CallResult result) {
        if (!(result instanceof Response response)) {
            return UNKNOWN;
        }
        if (GrpcCalls.isRefusal(response, "user name is empty") || GrpcCalls.isRefusal(response, "permission denied")) {
            return RECENT; // Only versions without these bugs require credentials for the status.
        }
        try {
            return STATUS.reader().read(STATUS.request(), response);
        } catch (EtcdException | UnreadableResponseException unreadable) {
            return UNKNOWN;
        }
    }
}
