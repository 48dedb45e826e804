package dev.pinwheel.etcd.embedded.state.v3;

import java.util.ArrayList;
import java.util.List;

/**
 * A response on a watch stream. A message with no events and no flags is a progress notification.
 *
 * @param revision the revision in the header; 0 for none
 * @param watchId -1 for a rejected watch, or for a progress notification that covers all watches
 * @param compactRevision the last compacted revision, if the watch ends because it needs older ones; 0 otherwise
 * @param cancelReason empty for none
 * @param isFragment whether the next message continues this one
 */
public record WatchMessage(
        long revision,
        long watchId,
        boolean isCreated,
        boolean isCanceled,
        long compactRevision,
        String cancelReason,
        boolean isFragment,
        List<Event> events) {
    // etcd's maximum request size (1.5 MiB) plus its allowance for gRPC overhead.
    private static final int MAX_FRAGMENT_BYTES = 2 << 20;

    static WatchMessage created(long revision, long watchId) {
        return new WatchMessage(revision, watchId, true, false, 0, "", false, List.of());
    }

    static WatchMessage refused(long revision, String reason) {
        return new WatchMessage(revision, -1, true, true, 0, reason, false, List.of());
    }

    static WatchMessage canceled(long revision, long watchId) {
        return new WatchMessage(revision, watchId, false, true, 0, "", false, List.of());
    }

    static WatchMessage compacted(long watchId, long compactRevision) {
        return new WatchMessage(0, watchId, false, true, compactRevision, "", false, List.of());
    }

    static WatchMessage progress(long revision, long watchId) {
        return events(revision, watchId, List.of());
    }

    static WatchMessage events(long revision, long watchId, List<Event> events) {
        return new WatchMessage(revision, watchId, false, false, 0, "", false, List.copyOf(events));
    }

    /** Splits events into messages of limited size, with at least one event each. */
    static List<WatchMessage> fragments(long revision, long watchId, List<Event> events) {
        List<WatchMessage> fragments = new ArrayList<>();
        int start = 0;
        long size = 0;
        for (int i = 0; i < events.size(); i++) {
            size += events.get(i).size();
            if (i > start && size >= MAX_FRAGMENT_BYTES) {
                fragments.add(fragment(revision, watchId, events.subList(start, i)));
                start = i;
                size = events.get(i).size();
            }
        }
        fragments.add(events(revision, watchId, events.subList(start, events.size())));
        return fragments;
    }

    private static WatchMessage fragment(long revision, long watchId, List<Event> events) {
        return new WatchMessage(revision, watchId, false, false, 0, "", true, List.copyOf(events));
    }
}
