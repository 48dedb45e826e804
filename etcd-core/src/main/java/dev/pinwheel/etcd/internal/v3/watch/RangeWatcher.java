package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.observe.UnclosedResources;
import dev.pinwheel.etcd.internal.stream.BlockingWatcher;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;

/** The application's handle to a blocking v3 watch. If the application forgets to close it, the client does. */
final class RangeWatcher implements Watcher {
    private final BlockingWatcher<WatchEvent> events;
    private final UnclosedResources.Tracking tracking;

    RangeWatcher(BlockingWatcher<WatchEvent> events, String name, UnclosedResources unclosed) {
        this.events = events;
        this.tracking = unclosed.track(this, name, events::close);
    }

    @Override
    public WatchEvent next() {
        try {
            return events.next();
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public Optional<WatchEvent> next(Duration atMost) {
        try {
            return events.next(atMost);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public WatchPosition position() {
        return events.position();
    }

    /** Returns an iterator that keeps this watcher reachable, so that leak detection does not close it. */
    @Override
    public Iterator<WatchEvent> iterator() {
        Iterator<WatchEvent> all = events.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                try {
                    return all.hasNext();
                } finally {
                    Reference.reachabilityFence(RangeWatcher.this);
                }
            }

            @Override
            public WatchEvent next() {
                return RangeWatcher.this.next();
            }
        };
    }

    @Override
    public void close() {
        tracking.closed();
        events.close();
    }
}
