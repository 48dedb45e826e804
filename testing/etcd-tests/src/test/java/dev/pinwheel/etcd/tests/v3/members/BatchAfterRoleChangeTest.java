package dev.pinwheel.etcd.tests.v3.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.recipes.Worker;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.LossyTransport;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Changes a role just before a batch is sent (K3.12). Recent etcd releases reject that batch, so Debian's 3.4.23, which
 * does not check nested transactions, must reject it too. Otherwise the members would disagree during an upgrade.
 */
@Tag("real-etcd")
@Tag("slow")
class BatchAfterRoleChangeTest {
    private static final List<String> KEYS =
            IntStream.range(0, 10).mapToObj(i -> "x/owners/" + i).toList();
    private static final KeyRange FENCES = KeyRange.prefix("pinwheel/");
    private static final String VALUE = "registered";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    enum Change {
        UNRELATED_ROLE,
        LAST_KEY_READ_ONLY,
        LAST_KEY_WRITE_ONLY,
        NO_FENCES
    }

    private final LossyTransport transport = new LossyTransport(V3Clients.TRANSPORT);

    @TempDir
    private Path dir;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NO_FENCES")
    void batchOfShards_isRejected(Change change) throws IOException {
        try (RealEtcd etcd = start(change);
                EtcdClient root = client(etcd, "root").build();
                EtcdClient app = client(etcd, "app").transport(transport).build()) {
            CompletableFuture<Boolean> isApplied = changeBeforeBatch(root, change, "owners");

            try (Worker _ = Recipes.of(app).shards("x", KEYS.size(), _ -> new CountDownLatch(1).await())) {
                assertThat(isApplied).succeedsWithin(MINUTE).isEqualTo(false);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void batchOfSession_isRejected(Change change) throws IOException {
        try (RealEtcd etcd = start(change);
                EtcdClient root = client(etcd, "root").build();
                EtcdClient app = client(etcd, "app").transport(transport).build();
                Session session = app.leases().openSession(MINUTE)) {
            KEYS.forEach(key -> session.register(Put.of(key, VALUE)));
            CompletableFuture<Boolean> isApplied = changeBeforeBatch(root, change, VALUE);

            root.kv().delete(Delete.prefix("x/"));

            assertThat(isApplied).succeedsWithin(MINUTE).isEqualTo(false);
        }
    }

    /** Returns whether etcd applied the first transaction that has several keys and contains the text. */
    private CompletableFuture<Boolean> changeBeforeBatch(EtcdClient root, Change change, String text) {
        CompletableFuture<Boolean> isApplied = new CompletableFuture<>();
        transport.beforeTransaction(request -> {
            String body = new String(request.body().orElseThrow(), StandardCharsets.ISO_8859_1);
            List<String> keys = KEYS.stream()
                    .filter(body::contains)
                    .sorted(Comparator.comparingInt(body::indexOf))
                    .toList();
            if (keys.size() > 1 && body.contains(text)) {
                String last = keys.get(keys.size() - 1);
                CompletableFuture.runAsync(() -> apply(change, root.auth().roles(), KeyRange.key(last)))
                        .join();
                transport.beforeTransaction(_ -> {});
                transport.loseResponse(
                        () -> isApplied.complete(root.kv().get(last).isPresent()));
            }
        });
        return isApplied;
    }

    private static void apply(Change change, Auth.Roles roles, KeyRange key) {
        if (change == Change.UNRELATED_ROLE) {
            roles.add("unrelated");
        } else if (change == Change.NO_FENCES) {
            roles.revoke("app", FENCES);
        } else {
            roles.revoke("app", KeyRange.prefix("x/"));
            for (String other : KEYS) {
                roles.grant("app", PermissionType.READ_WRITE, KeyRange.key(other));
            }
            roles.grant("app", PermissionType.READ_WRITE, KeyRange.prefix("x/workers/"));
            roles.grant("app", change == Change.LAST_KEY_READ_ONLY ? PermissionType.READ : PermissionType.WRITE, key);
        }
    }

    /** Any role change invalidates a JSON Web Token, whereas a simple token leaves the decision to the permissions. */
    private RealEtcd start(Change change) throws IOException {
        String token = change == Change.UNRELATED_ROLE
                ? "jwt,sign-method=HS256,priv-key=" + Files.writeString(dir.resolve("key"), "signing key")
                : "simple";
        RealEtcd etcd = RealEtcd.startVersion("3.4", 1, "--auth-token=" + token, "--bcrypt-cost=4");
        try (EtcdClient setup = V3Clients.builder().endpoints(etcd.endpoints()).build()) {
            Auth auth = setup.auth();
            for (String name : List.of("root", "app")) {
                auth.roles().add(name);
                auth.users().add(name, name);
                auth.users().grant(name, name);
            }
            auth.roles().grant("app", PermissionType.READ_WRITE, KeyRange.prefix("x/"));
            auth.roles().grant("app", PermissionType.READ_WRITE, FENCES);
            auth.enable();
            return etcd;
        } catch (RuntimeException failure) {
            etcd.close();
            throw failure;
        }
    }

    private static EtcdClient.Builder client(RealEtcd etcd, String user) {
        return Timeouts.steady(V3Clients.builder()).endpoints(etcd.endpoints()).credentials(user, user);
    }
}
