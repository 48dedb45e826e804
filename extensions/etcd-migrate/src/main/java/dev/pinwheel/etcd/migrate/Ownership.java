package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.migrate.StateStore.Stored;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;

/** Ensures that only one run of the copy writes under the v3 prefix. The most recently started run is the owner. */
record Ownership(EtcdClient client, StateStore store, String owner) {

    /** The state, and the keys that belong to it. */
    record Claim(Stored stored, NavigableMap<Bytes, Inventory.Entry> entries) {}

    /** Begins a migration, or takes it over from an earlier run. */
    Claim acquire(Source source, StartChecks checks) {
        Optional<Stored> earlier = store.read();
        earlier.ifPresent(stored -> stored.state().requireUnfinished());
        WatchPosition position = source.position();
        earlier.ifPresent(stored -> stored.state().requireSource(position));
        source.requireDirectory();
        store.requireNoOverlap(position.clusterId());
        if (earlier.isEmpty()) {
            return begin(
                    source,
                    new State(
                            store.scope(),
                            position.clusterId(),
                            position.revision(),
                            owner,
                            Map.of(),
                            OptionalLong.empty()),
                    checks);
        }
        return load(store.update(state -> {
            state.requireUnfinished();
            return state.ownedBy(owner, store.scope());
        }));
    }

    /** Reloads the state and keys from v3 after this run's view of them has become stale. */
    Claim reload() {
        return load(store.update(state -> {
            requireOwner(state);
            return state;
        }));
    }

    void check() {
        requireOwner(store.require().state());
    }

    private void requireOwner(State state) {
        state.requireUnfinished();
        if (!state.owner().equals(owner)) {
            throw replaced();
        }
    }

    private MigrationException replaced() {
        return new MigrationException(
                "another copy to " + store.scope().prefix() + " has taken over. Run only one copy at a time");
    }

    private Claim begin(Source source, State empty, StartChecks checks) {
        checks.requireProtectedTarget(source, client);
        checks.requireTtlChoice(source, empty);
        Inventory found = store.retry().get(() -> Inventory.scan(client.kv(), empty));
        checks.requireEmptyTarget(store.scope(), found);
        State state =
                empty.at(0, found.checksums()).withForeign(found.checksums().getOrDefault(0L, 0L));
        Stored first = store.commit(new Stored(empty, 0, 0), state, List.of(), List.of())
                .orElseThrow(this::replaced);
        return new Claim(first, found.entries());
    }

    private Claim load(Stored stored) {
        State state = stored.state();
        Inventory found = store.retry().get(() -> Inventory.scan(client.kv(), state));
        if (!store.retry().get(() -> found.matches(state, client.leases()))) {
            check();
            throw state.changedByAnother();
        }
        return new Claim(
                new Stored(state.at(0, found.checksums()), stored.created(), stored.revision()), found.entries());
    }
}
