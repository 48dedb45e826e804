package dev.pinwheel.etcd.tests.v2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.auth.AuthApi;
import dev.pinwheel.etcd.v2.auth.AuthException;
import dev.pinwheel.etcd.v2.auth.Permissions;
import dev.pinwheel.etcd.v2.auth.Role;
import dev.pinwheel.etcd.v2.auth.RolesApi;
import dev.pinwheel.etcd.v2.auth.User;
import dev.pinwheel.etcd.v2.auth.UsersApi;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import dev.pinwheel.etcd.v2.members.MembersException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the v2 user, role and authentication operations, and permission enforcement, on both real and embedded etcd.
 */
@ParameterizedClass
@MethodSource("dev.pinwheel.etcd.tests.v2.Setup#ofOne")
@Timeout(120)
@Tag("slow")
class AuthMatrixTest {
    private static final String ROOT = "root-pässword";

    private final Setup.Running running;
    private final EtcdV2Client etcd;
    private final AuthApi auth;
    private final UsersApi users;
    private final RolesApi roles;

    AuthMatrixTest(Setup.Running running) {
        this.running = running;
        this.etcd = running.client("root", ROOT);
        this.auth = running.style().auth(etcd);
        this.users = auth.users();
        this.roles = auth.roles();
    }

    @BeforeParameterizedClassInvocation
    static void startCluster(Setup.Running running) {
        running.start();
    }

    @AfterEach
    void removeAll() {
        if (auth.isEnabled()) {
            auth.disable();
        }
        users.list().forEach(user -> users.remove(user.name()));
        roles.list().stream()
                .map(Role::name)
                .filter(name -> !name.equals("root"))
                .forEach(roles::remove);
        etcd.close();
    }

    @Test
    void authentication_isEnabledAndDisabled() {
        assertThat(auth.isEnabled()).isFalse();
        assertThat(refusal(auth::enable).isRootUserMissing()).isTrue();
        assertThat(refusal(auth::disable).isAlreadyDisabled()).isTrue();

        enable();

        assertThat(auth.isEnabled()).isTrue();
        assertThat(refusal(auth::enable).isAlreadyEnabled()).isTrue();
        assertThat(roles.get("guest").permissions()).isEqualTo(Permissions.of(PermissionType.READ_WRITE, "/*"));
        assertThat(refusal(() -> users.remove("root")).status()).isEqualTo(403);
        auth.disable();
        assertThat(auth.isEnabled()).isFalse();
    }

    @Test
    void users_areAddedListedAndRemoved() {
        roles.add("r1");
        roles.add("r2");
        assertThat(users.list()).isEmpty();

        assertThat(users.add("alice", "pw")).isEqualTo(new User("alice", List.of()));
        assertThat(users.add("bob", "pw", "r2", "r1").roles()).containsExactlyInAnyOrder("r1", "r2");
        assertThat(users.add("root", ROOT)).isEqualTo(new User("root", List.of("root")));

        assertThat(users.list()).extracting(User::name).containsExactly("alice", "bob", "root");
        assertThat(users.get("alice").roles()).isEmpty();
        assertThat(users.get("bob").roles()).containsExactlyInAnyOrder("r1", "r2");
        assertThat(refusal(() -> users.add("alice", "other")).isUserExists()).isTrue();
        assertThat(refusal(() -> users.add("bob", "other", "r1")).isUserExists())
                .isTrue();

        users.remove("alice");

        assertThat(refusal(() -> users.get("alice")).isUserNotFound()).isTrue();
        assertThat(refusal(() -> users.remove("alice")).isUserNotFound()).isTrue();
    }

    @Test
    void roles_areGrantedToUsersAndRevoked() {
        roles.add("r1");
        roles.add("r2");
        users.add("alice", "pw");

        assertThat(users.grant("alice", "r2", "r1").roles()).containsExactly("r1", "r2");
        assertThat(users.get("alice").roles()).containsExactly("r1", "r2");
        assertThat(refusal(() -> users.grant("alice", "r1")).status()).isEqualTo(409);
        assertThat(users.revoke("alice", "r1").roles()).containsExactly("r2");
        assertThat(refusal(() -> users.revoke("alice", "r1")).status()).isEqualTo(409);
        assertThat(users.revoke("alice", "r2").roles()).isEmpty();
        assertThat(refusal(() -> users.grant("nobody", "r1")).isUserNotFound()).isTrue();
    }

    @Test // E6.1
    void roleThatResolvesElsewhere_isNotGranted_butCanBeRevoked() {
        users.add("alice", "pw");

        for (String role : List.of("team/../admin", "..", ".", "/", "/./")) {
            assertThatIllegalArgumentException().isThrownBy(() -> users.grant("alice", "reader", role));
            assertThatIllegalArgumentException().isThrownBy(() -> users.add("bob", "pw", role));

            String grant = "{\"user\":\"alice\",\"grant\":[\"" + role + "\"]}";
            etcd.call(RawRequest.of("PUT", "/v2/auth/users/alice").withBody("application/json", grant));
            assertThat(users.revoke("alice", role).roles()).isEmpty();
        }
        assertThat(users.grant("alice", "/admin", "admin/", "team/ops", "...", "a..b")
                        .roles())
                .hasSize(5);
    }

    @Test
    void missingRole_canBeGranted_butUserIsUnreadable() {
        users.add("alice", "pw");
        users.grant("alice", "missing");

        AuthException missing = refusal(() -> users.get("alice"));

        assertThat(missing.isRoleNotFound()).isTrue();
        assertThat(missing.isUserNotFound()).isFalse();
        assertThat(users.list()).containsExactly(new User("alice", List.of()));
        assertThat(users.changePassword("alice", "new").roles()).containsExactly("missing");
        assertThat(refusal(() -> users.add("alice", "pw")).isUserExists()).isTrue();
    }

    @Test
    void roles_areAddedChangedAndRemoved() {
        assertThat(roles.list()).extracting(Role::name).containsExactly("root");

        assertThat(roles.add("r1").permissions()).isEqualTo(Permissions.none());
        Permissions both = new Permissions(List.of("/a/*", "/b"), List.of("/a/*"));
        assertThat(roles.add("r2", both).permissions()).isEqualTo(both);
        assertThat(roles.get("r2").permissions()).isEqualTo(both);
        assertThat(refusal(() -> roles.add("r1")).isRoleExists()).isTrue();

        roles.grant("r1", PermissionType.READ, "/r");
        roles.grant("r1", PermissionType.WRITE, "/w");
        assertThat(roles.grant("r1", PermissionType.READ_WRITE, "/b", "/a").permissions())
                .isEqualTo(new Permissions(List.of("/a", "/b", "/r"), List.of("/a", "/b", "/w")));
        assertThat(refusal(() -> roles.grant("r1", PermissionType.READ, "/r")).status())
                .isEqualTo(409);
        roles.revoke("r1", PermissionType.READ, "/a");
        roles.revoke("r1", PermissionType.WRITE, "/b");
        assertThat(roles.revoke("r1", PermissionType.READ_WRITE, "/r", "/w").permissions())
                .isEqualTo(new Permissions(List.of("/b"), List.of("/a")));
        assertThat(refusal(() -> roles.revoke("r1", PermissionType.READ, "/never"))
                        .status())
                .isEqualTo(400);

        assertThat(roles.list()).extracting(Role::name).containsExactly("r1", "r2", "root");
        roles.remove("r1");
        assertThat(refusal(() -> roles.get("r1")).isRoleNotFound()).isTrue();
        assertThat(refusal(() -> roles.remove("r1")).isRoleNotFound()).isTrue();
        assertThat(refusal(() -> roles.grant("r1", PermissionType.READ, "/x")).isRoleNotFound())
                .isTrue();
        assertThat(refusal(() -> roles.grant("root", PermissionType.READ, "/x")).status())
                .isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b+%2F?c#d&e=f;g\"'\\:\t\n", "é e\u0301 漢字😀\u2028", "~!@$()*,|^`{}[]<>", "...", " "})
    void anyText_isStoredAsName(String name) { // E6
        assertThat(users.add(name, "pw").name()).isEqualTo(name);
        assertThat(roles.add(name, Permissions.of(PermissionType.READ, "/" + name))
                        .permissions()
                        .read())
                .containsExactly("/" + name);
        assertThat(users.grant(name, name).roles()).containsExactly(name);

        assertThat(users.get(name)).isEqualTo(new User(name, List.of(name)));
        assertThat(users.list()).extracting(User::name).containsExactly(name);
        assertThat(roles.list()).extracting(Role::name).contains(name);

        users.remove(name);
        roles.remove(name);
        assertThat(refusal(() -> users.get(name)).isUserNotFound()).isTrue();
        assertThat(refusal(() -> roles.get(name)).isRoleNotFound()).isTrue();
    }

    @Test
    void usersExceptRoot_cannotChangeAnything() {
        users.add("alice", "pw");
        enable();
        for (EtcdV2Client other : List.of(
                running.client().build(),
                running.client("root", "wrong"),
                running.client("alice", "pw"),
                running.client("nobody", ROOT))) {
            try (other) {
                AuthApi theirs = running.style().auth(other);
                assertThat(theirs.isEnabled()).isTrue();
                assertThat(refusal(theirs::disable).isUnauthorized()).isTrue();
                assertThat(refusal(() -> theirs.users().list()).isUnauthorized())
                        .isTrue();
                assertThat(refusal(() -> theirs.users().add("x", "pw")).isUnauthorized())
                        .isTrue();
                assertThat(refusal(() -> theirs.users().changePassword("alice", "x"))
                                .isUnauthorized())
                        .isTrue();
                assertThat(refusal(() -> theirs.roles().get("guest")))
                        .hasMessageContaining("Use the credentials of a user with the root role");
                assertThat(catchThrowableOfType(
                                        MembersException.class,
                                        () -> running.style().members(other).remove("abc"))
                                .isUnauthorized())
                        .isTrue();
                assertThat(running.style().members(other).list())
                        .as("anyone can read the members")
                        .hasSize(1);
            }
        }
        assertThat(users.list()).extracting(User::name).containsExactly("alice", "root");
    }

    @Test
    void permissions_limitAccessToKeys() {
        etcd.keys().set("/app/config", "secret");
        roles.add("reader", Permissions.of(PermissionType.READ, "/app/*"));
        users.add("alice", "pw", "reader");
        users.add("bob", "pw");
        enable();
        roles.revoke("guest", PermissionType.WRITE, "/*");

        try (EtcdV2Client alice = running.client("alice", "pw");
                EtcdV2Client bob = running.client("bob", "pw");
                EtcdV2Client impostor = running.client("alice", "wrong");
                EtcdV2Client guest = running.client().build()) {
            assertThat(value(alice)).isEqualTo("secret");
            assertThat(running.style()
                            .keys(alice)
                            .get("/app/", GetOptions.recursive())
                            .node()
                            .nodes())
                    .hasSize(1);
            assertUnauthorized(() -> running.style().keys(alice).set("/app/config", "x"));
            assertUnauthorized(() -> running.style().keys(alice).get("/other"));
            assertUnauthorized(() -> value(bob));
            assertUnauthorized(() -> value(impostor));
            assertThat(value(guest)).as("a guest still reads").isEqualTo("secret");
            assertUnauthorized(() -> running.style().keys(guest).set("/app/config", "x"));

            users.grant("bob", "reader");
            assertThat(value(bob)).isEqualTo("secret");
            roles.grant("reader", PermissionType.WRITE, "/app/config");
            assertThat(running.style()
                            .keys(bob)
                            .set("/app/config", "bobs")
                            .node()
                            .value())
                    .isEqualTo("bobs");
            users.changePassword("alice", "new");
            assertUnauthorized(() -> value(alice));
            try (EtcdV2Client again = running.client("alice", "new")) {
                assertThat(value(again)).isEqualTo("bobs");
            }
        }
    }

    @Test
    void namespaceRoot_withWildcardRole_canBeListedAndWatchedButNotDeleted() {
        etcd.keys().set("/shop/a", "1");
        roles.add("shop", Permissions.of(PermissionType.READ_WRITE, "/shop/*"));
        users.add("alice", "pw", "shop");
        enable();

        try (EtcdV2Client alice = running.client("alice", "pw")) {
            KeysApi shop = running.style().keys(alice).namespace("/shop");
            assertThat(shop.get("/", GetOptions.recursive()).node().nodes())
                    .extracting(Node::key)
                    .containsExactly("/a");
            try (Watcher watcher = alice.keys().namespace("/shop").watcher("/", WatchOptions.recursive())) {
                shop.set("/b", "2");
                assertThat(((WatchEvent.Change) watcher.next()).node().key()).isEqualTo("/b");
            }
            assertUnauthorized(() -> shop.delete("/", DeleteOptions.recursive()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/open", "/open/*"})
    void namespaceRoot_asGuest_canBeListedAndWatched(String pattern) {
        etcd.keys().set("/open/a", "1");
        roles.add("guest", Permissions.of(PermissionType.READ, pattern));
        enable();

        try (EtcdV2Client guest = running.client().build()) {
            KeysApi keys = running.style().keys(guest);
            assertThat(keys.namespace("/open")
                            .get("/", GetOptions.recursive())
                            .node()
                            .nodes())
                    .extracting(Node::key)
                    .containsExactly("/a");
            try (Watcher watcher = guest.keys().namespace("/open").watcher("/", WatchOptions.recursive())) {
                etcd.keys().set("/open/a", "2");
                assertThat(((WatchEvent.Change) watcher.next()).node().value()).isEqualTo("2");
            }
            assertUnauthorized(() -> keys.namespace("/closed").get("/", GetOptions.recursive()));
        }
    }

    @Test
    void namespaceRoot_withExactRole_allowsNonRecursiveCalls() {
        roles.add("queue", Permissions.of(PermissionType.READ_WRITE, "/queue"));
        users.add("alice", "pw", "queue");
        enable();

        try (EtcdV2Client alice = running.client("alice", "pw")) {
            KeysApi queue = running.style().keys(alice).namespace("/queue");
            queue.createInOrder("/", "job");
            assertThat(queue.get("/").node().nodes()).extracting(Node::value).containsExactly("job");
        }
    }

    private String value(EtcdV2Client who) {
        return running.style().keys(who).get("/app/config").node().value();
    }

    private void enable() {
        users.add("root", ROOT);
        auth.enable();
    }

    private static void assertUnauthorized(ThrowingCallable call) {
        assertThat(catchThrowableOfType(KeysException.class, call).code()).isEqualTo(ErrorCode.UNAUTHORIZED);
    }

    private static AuthException refusal(ThrowingCallable call) {
        return catchThrowableOfType(AuthException.class, call);
    }
}
