package dev.pinwheel.etcd.tests.v2;

import static dev.pinwheel.etcd.auth.PermissionType.READ;
import static dev.pinwheel.etcd.auth.PermissionType.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.AsyncEtcdV2Client;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.auth.AsyncAuthApi;
import dev.pinwheel.etcd.v2.auth.AsyncRolesApi;
import dev.pinwheel.etcd.v2.auth.Permissions;
import dev.pinwheel.etcd.v2.auth.Role;
import dev.pinwheel.etcd.v2.auth.User;
import dev.pinwheel.etcd.v2.keys.AsyncKeysApi;
import dev.pinwheel.etcd.v2.keys.CreateInOrderOptions;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v2.members.Member;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Calls the asynchronous v2 API directly, and checks the effects through the blocking API. */
class AsyncApiTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    private final URI endpoint = cluster.endpoints().get(0);

    @AutoClose
    private final EtcdV2Client etcd = Transports.client()
            .endpoints(endpoint.toString())
            .credentials("root", "rootpw")
            .build();

    private final AsyncEtcdV2Client async = etcd.async().withDeadline(Duration.ofMinutes(1));

    @Test
    void keys_areWrittenAndDeleted() {
        AsyncKeysApi keys = async.keysAt("/v2/keys");
        keys.makeDir("/dir").join();
        assertThat(node("/dir").dir()).isTrue();

        assertThatThrownBy(keys.update("/dir/key", "0")::join).hasMessageContaining("Key not found");
        keys.create("/dir/key", "1").join();
        assertThatThrownBy(keys.create("/dir/key", "0")::join).hasMessageContaining("Key already exists");
        keys.update("/dir/key", "2").join();
        keys.set("/dir/key", "3", SetOptions.prevValue("2")).join();
        keys.refresh("/dir/key", HOUR).join();
        keys.createInOrder("/dir", "4", CreateInOrderOptions.ttl(HOUR)).join();
        assertThat(node("/dir").nodes())
                .allMatch(child -> child.ttl().isPresent())
                .extracting(Node::value)
                .containsExactlyInAnyOrder("3", "4");

        keys.delete("/dir", DeleteOptions.recursive()).join();
        assertThat(node("/").nodes()).isEmpty();
    }

    @Test
    void roles_gainAndLosePermissions() {
        AsyncRolesApi roles = async.auth().roles();
        roles.add("app", Permissions.of(READ, "/a", "/b", "/c")).join();
        roles.grant("app", WRITE, "/d").join();
        roles.revoke("app", READ, "/a").join();
        etcd.auth().roles().grant("app", Permissions.of(WRITE, "/e"));
        etcd.auth().roles().revoke("app", Permissions.of(READ, "/b"));
        assertThat(roles.list().join()).contains(new Role("app", new Permissions(List.of("/c"), List.of("/d", "/e"))));

        roles.remove("app").join();
        assertThat(etcd.auth().roles().list()).extracting(Role::name).containsExactly("root");
    }

    @Test
    void users_gainAndLoseRoles_whileAuthIsEnabled() {
        AsyncAuthApi auth = async.auth();
        auth.users().add("root", "rootpw").join();
        auth.enable().join();
        assertThat(auth.isEnabled().join()).isTrue();

        auth.roles().add("app").join();
        auth.users().add("service", "pw").join();
        auth.users().grant("service", "app").join();
        assertThat(auth.users().get("service").join().roles()).containsExactly("app");
        auth.users().revoke("service", "app").join();
        assertThat(auth.users().list().join()).contains(new User("service", List.of()));

        auth.disable().join();
        assertThat(etcd.auth().isEnabled()).isFalse();
    }

    @Test
    void members_areInspectedAndAdded() {
        Member first = etcd.members().list().get(0);
        assertThat(async.members().leader().join()).isEqualTo(first);
        assertThat(async.stats().self().join().id()).isEqualTo(first.id());
        assertThat(async.health(endpoint).join().status()).isEqualTo(EndpointHealth.Status.HEALTHY);

        Member added = async.members().add("http://second.invalid:2380").join();
        assertThat(etcd.members().list()).containsExactlyInAnyOrder(first, added);
    }

    private Node node(String key) {
        return etcd.keys().get(key).node();
    }
}
