package dev.pinwheel.etcd.internal.v3.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.internal.v3.wire.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The watches of a stream, and how far their creation has come.
 *
 * <p>etcd responds in the order of the requests, with the ids that the client has chosen. {@code etcd grpc-proxy}
 * chooses ids itself, and responds in any order. So the first request goes alone. If the response has another id, all
 * others go alone, too. Thread-safe.
 */
final class ServerWatches {
    private final ProgressNotifications<Long> notifications;
    private final WatchGroups created;

    @GuardedBy("this")
    private final Queue<ServerWatch> waiting = new ArrayDeque<>();

    /** Those that the member was asked to create, in this order, by the ids that the client has chosen. */
    @GuardedBy("this")
    private final Map<Long, ServerWatch> requested = new LinkedHashMap<>();

    @GuardedBy("this")
    private Server server = Server.UNKNOWN;

    @GuardedBy("this")
    private boolean isPinged;

    private enum Server {
        UNKNOWN,
        ETCD,
        PROXY
    }

    /**
     * No watches yet. Tells the reports which ones the member has.
     *
     * @param created gets the watches that the member has created
     */
    ServerWatches(ProgressNotifications<Long> notifications, WatchGroups created) {
        this.notifications = notifications;
        this.created = created;
    }

    synchronized void add(ServerWatch one) {
        waiting.add(one);
    }

    /** Returns the watches that the member should create now. */
    synchronized List<ServerWatch> next() {
        if (isPinged) {
            return List.of(); // A refusal does not say which request it is for.
        }
        List<ServerWatch> next = new ArrayList<>();
        while ((server == Server.ETCD || requested.isEmpty()) && isAnyWaiting()) {
            ServerWatch one = waiting.remove();
            requested.put(one.id(), one);
            next.add(one);
        }
        return next;
    }

    /** Drops cancelled watches only from the head of the queue, because this runs for each watch that is added. */
    @GuardedBy("this")
    private boolean isAnyWaiting() {
        while (!waiting.isEmpty() && waiting.element().isCancelled()) {
            waiting.remove();
        }
        return !waiting.isEmpty();
    }

    /** Forgets a watch that {@link #next} has returned, and that the member was not asked to create. */
    synchronized void withdraw(ServerWatch one) {
        requested.remove(one.id());
    }

    /** Returns whether to send a ping now. There is no need while the member owes a response. */
    synchronized boolean beginPing() {
        boolean isNeeded = !isPinged && requested.isEmpty();
        isPinged |= isNeeded;
        return isNeeded;
    }

    /** A response to a request for a watch has arrived. Returns whether that request was a ping. */
    synchronized boolean endPing() {
        boolean wasPinged = isPinged;
        isPinged = false;
        return wasPinged;
    }

    /** The member has created a watch, or has refused to. A refusal may have any id. */
    synchronized ServerWatch onCreated(WatchResponse response) throws MalformedMessageException {
        long id = response.id();
        boolean isRefused = response.isCanceled();
        ServerWatch one = requested.remove(id);
        if (one != null) {
            server = Server.ETCD;
        } else if (requested.size() == 1 || (isRefused && !requested.isEmpty())) {
            server = isRefused ? server : Server.PROXY;
            one = requested.values().iterator().next();
            requested.remove(one.id());
        } else {
            throw new MalformedMessageException("the response creates a watch that was not requested");
        }
        if (server == Server.PROXY) {
            notifications.distrust(); // Proxies report progress only by themselves.
        }
        if (isRefused || id != one.id()) {
            notifications.remove(one.id());
        }
        if (!isRefused) {
            one.changeId(id);
            // A proxy merges watches itself, and whether it may skip changes depends on the start of each.
            created.add(one, server == Server.ETCD && one.hasKnownStart());
            notifications.onCreated(id, response.header().revision());
        }
        return one;
    }

    /** Whether etcd itself is known to respond. Otherwise the requests go one at a time. */
    synchronized boolean isEtcd() {
        return server == Server.ETCD;
    }

    /** Whether a proxy responds that does not pass everything on. */
    synchronized boolean isProxy() {
        return server == Server.PROXY;
    }

    synchronized boolean isEmpty() {
        return !isAnyWaiting() && requested.isEmpty() && created.isEmpty();
    }

    /** Removes and returns all watches. */
    synchronized List<ServerWatch> clear() {
        List<ServerWatch> all = new ArrayList<>(created.clear());
        all.addAll(requested.values());
        all.addAll(waiting);
        requested.keySet().forEach(notifications::remove);
        requested.clear();
        waiting.clear();
        return all;
    }
}
