package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.tests.simulation.history.Keys;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Fault.FaultContext;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.World;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Simulates external clients that change keys and leases while the client under test is using them. */
final class TargetedFaults {

    private TargetedFaults() {}

    static void deleteItsKey(World world, FaultContext at) {
        at.one(entriesOfRequest(world, at).toList())
                .ifPresent(entry -> world.cluster().delete(entry.key().toString()));
    }

    /** Overwrites a data or service key from the client's latest request. External clients write those keys anyway. */
    static void putItsKey(World world, FaultContext at) {
        List<String> keys = latestRequest(world, at).stream()
                .flatMap(request -> request.keys().stream())
                .map(Bytes::toString)
                .filter(key -> key.matches(View.ROOT + "(" + Keys.DATA + "|" + Keys.SERVICES + ")[0-9]"))
                .toList();
        at.one(keys).ifPresent(key -> world.cluster().put(key, at.newValue()));
    }

    /** Changes the first and the last key of the range that is read in pages. */
    static void putEndsOfBulk(World world, FaultContext at) {
        List<String> keys = world.commitLog().current().keySet().stream()
                .map(Bytes::toString)
                .filter(key -> key.startsWith(View.ROOT + Keys.BULK))
                .sorted()
                .toList();
        if (!keys.isEmpty()) {
            world.cluster().put(keys.get(0), at.newValue());
            world.cluster().put(keys.get(keys.size() - 1), at.newValue());
        }
    }

    static void revokeItsLease(World world, FaultContext at) {
        List<Long> leases = Stream.concat(
                        latestRequest(world, at).stream().flatMap(request -> request.leases().stream()),
                        entriesOfRequest(world, at).map(KeyValue::lease))
                .filter(world.remainingResources().leases()::contains)
                .distinct()
                .toList();
        at.one(leases).ifPresent(world.cluster()::revoke);
    }

    /**
     * Simulates an operator overwriting a held key, which detaches it from its lease. The key would never expire, so
     * the operator deletes it later.
     */
    static void overwriteHeldKey(World world, FaultContext at) {
        List<String> held = world.commitLog().current().values().stream()
                .filter(entry -> entry.lease() != 0)
                .map(entry -> entry.key().toString())
                .filter(key -> key.startsWith(View.ROOT) && !Keys.isData(key))
                .toList();
        at.one(held).ifPresent(key -> {
            String value = at.newValue();
            world.cluster().put(key, value);
            at.later(() -> {
                KeyValue entry = world.commitLog().current().get(Bytes.utf8(key));
                if (entry != null && entry.value().equals(Bytes.utf8(value))) {
                    world.cluster().delete(key);
                }
            });
        });
    }

    private static Stream<KeyValue> entriesOfRequest(World world, FaultContext at) {
        Map<Bytes, KeyValue> store = world.commitLog().current();
        return latestRequest(world, at).stream()
                .flatMap(request -> request.keys().stream())
                .map(store::get)
                .filter(Objects::nonNull);
    }

    private static Optional<Request> latestRequest(World world, FaultContext at) {
        return world.requests().stream()
                .filter(request -> request.client().equals(at.client()) && !request.isProbe())
                .reduce((_, later) -> later);
    }
}
