package dev.pinwheel.etcd.tests.v3.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * A real cluster with authentication. Each member has two clients of its own: root, and a user with fewer permissions.
 */
final class ThreeMembers implements AutoCloseable {
    /** The restricted user, and its role. It may read and write "a/" and "n/", only read "b/", and only write "c/". */
    static final String APP = "app";

    /** The prefix of locks and exactly-once guards, which a rejected call may change. */
    static final String OWN_KEYS = "0/";

    /** What a member stores. */
    record State(long revision, List<KeyValue> entries, Set<Long> leases) {
        List<KeyValue> applicationEntries() {
            return entries.stream()
                    .filter(entry -> !entry.key().startsWith(OWN_KEYS))
                    .toList();
        }
    }

    private final RealEtcd etcd;
    private final List<EtcdClient> roots = new ArrayList<>();
    private final List<EtcdClient> apps = new ArrayList<>();

    ThreeMembers(String version) {
        etcd = RealEtcd.startVersion(version, 3, Timeouts.STABLE_LEADER);
    }

    /** Enables authentication and creates the clients. */
    void connect() {
        try (EtcdClient setup = V3Clients.builder().endpoints(etcd.endpoints()).build()) {
            enable(setup.auth());
        }
        for (String endpoint : etcd.endpoints()) {
            roots.add(client(endpoint, "root"));
            apps.add(client(endpoint, APP));
        }
    }

    private static void enable(Auth auth) {
        for (String name : List.of("root", APP)) {
            auth.roles().add(name);
            auth.users().add(name, name);
            auth.users().grant(name, name);
        }
        for (String prefix : List.of(OWN_KEYS, "a/", "n/")) {
            auth.roles().grant(APP, PermissionType.READ_WRITE, KeyRange.prefix(prefix));
        }
        auth.roles().grant(APP, PermissionType.READ, KeyRange.prefix("b/"));
        auth.roles().grant(APP, PermissionType.WRITE, KeyRange.prefix("c/"));
        auth.enable();
    }

    private static EtcdClient client(String endpoint, String user) {
        return Timeouts.steady(V3Clients.builder())
                .endpoints(endpoint)
                .credentials(user, user)
                .exactlyOncePrefix(OWN_KEYS + "once/")
                .build();
    }

    EtcdClient root(int member) {
        return roots.get(member);
    }

    EtcdClient app(int member) {
        return apps.get(member);
    }

    /** Kills and restarts a member, which then replays its log. */
    void restart(int member) {
        etcd.members().get(member).kill();
        etcd.members().get(member).restart();
        etcd.awaitReady();
        roots.get(member).awaitAvailable(Duration.ofMinutes(1));
    }

    /**
     * Waits until all members return the same state. They can differ for a moment, because the clients revoke unused
     * leases in the background.
     */
    State agreedState() {
        AtomicReference<State> agreed = new AtomicReference<>();
        whileAllRun().untilAsserted(() -> {
            List<CompletableFuture<State>> reads = roots.stream()
                    .map(root -> root.async().call(ThreeMembers::read))
                    .toList();
            List<State> states = reads.stream().map(CompletableFuture::join).toList();
            assertThat(states).as("the states of the three members").containsOnly(states.get(0));
            agreed.set(states.get(0));
        });
        return agreed.get();
    }

    private ConditionFactory whileAllRun() {
        return Timeouts.await()
                .pollInSameThread()
                .ignoreExceptions()
                .failFast("a member has crashed", () -> !etcd.members().stream().allMatch(RealEtcd.Member::isAlive));
    }

    private static State read(EtcdClient member) {
        Get.Result all = member.kv().get(Get.range(KeyRange.all()));
        return new State(
                all.revision(), all.entries(), Set.copyOf(member.leases().list()));
    }

    @Override
    public void close() {
        try (etcd) {
            Stream.concat(apps.stream(), roots.stream()).forEach(EtcdClient::close);
        }
    }
}
