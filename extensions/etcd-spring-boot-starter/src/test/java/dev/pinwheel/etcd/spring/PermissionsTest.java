package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;

/** Tests an application whose etcd user may read only {@code app/}. */
class PermissionsTest extends ApplicationFixture {
    private static final String USER = "pinwheel.etcd.username=app";
    private static final String PASSWORD = "pinwheel.etcd.password=" + SECRET;

    private final EtcdClient root = builder(member.uri().toString())
            .credentials(new Credentials("root", SECRET))
            .build();

    @BeforeEach
    void addUser() {
        Map.of("app/shop/color", "blue", "app,eu/shop/limit", "7").forEach(etcd.kv()::put);
        etcd.auth().users().add("app", SECRET);
        etcd.auth().roles().add("app");
        etcd.auth().roles().grant("app", PermissionType.READ, KeyRange.prefix("app/"));
        etcd.auth().users().grant("app", "app");
        enableAuthentication();
        sources.add(SimpleMeterRegistry.class);
    }

    @AfterEach
    void closeRoot() {
        root.close();
    }

    @Test
    void defaultProfile_isSkippedIfDenied() {
        ApplicationContext context = start(IMPORT, USER, PASSWORD, "spring.profiles.default=eu");

        assertThat(context.getBean(Shop.class).getColor()).isEqualTo("blue");
        assertThat(states(context)).containsExactly("current");
    }

    @Test
    void requiredImport_needsPrefixOfActiveProfile(CapturedOutput output) {
        assertStartFails(
                output,
                List.of("denied the user permission to read \"app,eu/\""),
                IMPORT,
                USER,
                PASSWORD,
                "spring.profiles.active=eu");
    }

    @Test
    void deniedOptionalImport_leavesTheOtherWatched(CapturedOutput output) {
        ApplicationContext context = start("spring.config.import=optional:etcd:shared/,etcd:app/", USER, PASSWORD);

        root.kv().put("app/shop/color", "red");

        await().until(context.getBean(Shop.class)::getColor, "red"::equals);
        assertThat(output).contains("lacks permission to read \"shared/\"").doesNotContain("cannot watch");
    }

    @Test
    @Tag("slow")
    void permissionGrantedThenRevoked_valuesAreLoadedAndKept() {
        ApplicationContext context = start(OPTIONAL_IMPORT, USER, PASSWORD, "spring.profiles.active=eu");
        Shop shop = context.getBean(Shop.class);
        assertThat(shop.getColor()).isEqualTo("blue");
        assertThat(states(context)).containsExactly("never_read");
        await().untilAsserted(
                        () -> assertThat(health(context)).startsWith("UNKNOWN").contains("app,eu/"));

        root.auth().roles().grant("app", PermissionType.READ, KeyRange.prefix("app,eu/"));
        context.getBean(ContextRefresher.class).refresh();
        await().until(() -> states(context), List.of("current")::equals);
        root.kv().put("app,eu/shop/limit", "8");
        await().until(() -> shop.getLimit() == 8);

        root.auth().roles().revoke("app", KeyRange.prefix("app,eu/"));
        root.kv().put("app/shop/color", "red");

        await().until(shop::getColor, "red"::equals);
        await().until(() -> states(context), List.of("stale")::equals);
        assertThat(context.getEnvironment().getProperty("shop.limit")).isEqualTo("8");
    }

    @Test
    @Tag("slow")
    void pollingForAPermission_doesNotRepeatARefusedChange(CapturedOutput output) {
        ApplicationContext context = start("spring.config.import=optional:etcd:shared/,etcd:app/", USER, PASSWORD);
        root.kv().put("app/shop/color", "red");
        awaitLog(output, "configuration changed");
        root.kv().put("app/shop/color", "green"); // The first change may have been read before the watch started.
        await().until(context.getBean(Shop.class)::getColor, "green"::equals);
        root.kv().put("app/shop/limit", "many");
        awaitLog(output, "configuration refused");

        context.getBean(RefreshScope.class).refreshAll(); // Wakes the starter, which then polls early.

        await().during(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(output).containsOnlyOnce("configuration refused"));
    }

    @Test
    void wrongPassword_isUnknownAndNeverRead() {
        ApplicationContext context = start(OPTIONAL_IMPORT, USER, PASSWORD + "-not");

        await().untilAsserted(
                        () -> assertThat(health(context)).startsWith("UNKNOWN").contains("configuration=NEVER_READ"));
        assertThat(states(context)).containsExactly("never_read");
    }
}
