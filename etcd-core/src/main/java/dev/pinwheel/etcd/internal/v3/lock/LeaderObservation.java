package dev.pinwheel.etcd.internal.v3.lock;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.lock.Elections.Observation;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Tells who leads an election. Keeps a copy of its queue, which the client closes if the application forgets to. */
record LeaderObservation(Mirror candidates) implements Observation {

    static LeaderObservation start(Queues queues, Calls calls, LockQueue queue, Consumer<Optional<String>> listener) {
        Mirror candidates = queues.services()
                .lease()
                .watches()
                .mirror(queues.operations().watched(queue.contenders(), calls), calls);
        try {
            candidates.onChange(new Changes(queue, requireNonNull(listener, "listener")));
        } catch (Throwable thrown) {
            candidates.close();
            throw thrown;
        }
        return new LeaderObservation(candidates);
    }

    /** Passes on only the changes that concern the leader. Gets one call at a time. */
    private static final class Changes implements Consumer<List<KeyValue>> {
        private final LockQueue queue;
        private final Consumer<Optional<String>> listener;
        private Optional<String> last = Optional.empty();
        private boolean isTold;

        Changes(LockQueue queue, Consumer<Optional<String>> listener) {
            this.queue = queue;
            this.listener = listener;
        }

        @Override
        public void accept(List<KeyValue> candidates) {
            Optional<String> leader = candidates.stream()
                    .filter(queue::isContender)
                    .min(Comparator.comparing(KeyValue::createRevision))
                    .map(KeyValue::value);
            if (!isTold || !leader.equals(last)) {
                isTold = true;
                last = leader;
                listener.accept(leader);
            }
        }
    }

    @Override
    public void close() {
        candidates.close();
    }
}
