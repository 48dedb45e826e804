package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v2.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.WatchRequest;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoReader;
import java.util.List;

/** Decodes what clients send on a watch stream. */
final class WatchRequests {
    private static final Bytes FIRST_KEY = new Bytes("\0");
    private static final int NO_PUT = 0;
    private static final int NO_DELETE = 1;

    private WatchRequests() {}

    static WatchRequest creation(ProtoReader message) {
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        long startRevision = 0;
        boolean notifiesProgress = false;
        boolean skipsPuts = false;
        boolean skipsDeletions = false;
        boolean wantsPrevious = false;
        long watchId = 0;
        boolean fragments = false;
        while (message.next()) {
            switch (message.field()) {
                case 1 -> key = message.bytes();
                case 2 -> rangeEnd = message.bytes();
                case 3 -> startRevision = message.number();
                case 4 -> notifiesProgress = message.flag();
                case 5 -> {
                    List<Integer> filters = message.choices();
                    skipsPuts |= filters.contains(NO_PUT);
                    skipsDeletions |= filters.contains(NO_DELETE);
                }
                case 6 -> wantsPrevious = message.flag();
                case 7 -> watchId = message.number();
                case 8 -> fragments = message.flag();
                default -> {}
            }
        }
        return new WatchRequest(
                key.isEmpty() ? FIRST_KEY : key,
                rangeEnd,
                startRevision,
                watchId,
                skipsPuts,
                skipsDeletions,
                wantsPrevious,
                notifiesProgress,
                fragments);
    }

    /** Returns the id of the watch to cancel. */
    static long cancellation(ProtoReader message) {
        return message.numbers(1)[1];
    }
}
