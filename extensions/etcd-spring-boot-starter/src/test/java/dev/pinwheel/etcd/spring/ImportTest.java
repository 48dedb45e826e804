package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.core.env.Environment;

class ImportTest extends ApplicationFixture {
    @Test
    void profilesAndLaterImports_override() {
        Map.of(
                        "n/app/a",
                        "1",
                        "n/app/b",
                        "1",
                        "n/app/c",
                        "1",
                        "n/app,eu/b",
                        "2",
                        "n/app,us/a",
                        "2",
                        "n/last/c",
                        "3",
                        "n/apple/a",
                        "4")
                .forEach(etcd.kv()::put);

        Environment environment = start(
                        "spring.config.import=etcd:app,etcd:last/",
                        "spring.profiles.active=eu",
                        "pinwheel.etcd.namespace=n/")
                .getEnvironment();

        assertThat(environment.resolvePlaceholders("${a} ${b} ${c}")).isEqualTo("1 2 3");
    }

    @Test
    void filesOfOtherProfiles_areNamedAtTheStart(CapturedOutput output) {
        Map.of("app/application.yml", "a: 1", "app/application-dev.yml", "a: 2", "app,default/b", "3")
                .forEach(etcd.kv()::put);

        assertThat(start(IMPORT).getEnvironment().resolvePlaceholders("${a} ${b}"))
                .isEqualTo("1 3");
        assertThat(output).contains("skipped for inactive profiles: app/application-dev.yml");
    }

    @Test
    void importOfOneFile_readsItsProfilesAndFollowsIt() {
        Map.of("app/db.yml", "{a: 1, b: 1}", "app/db-eu.yml", "b: 2", "app/other.yml", "a: 9", "app/db.yml/c", "3")
                .forEach(etcd.kv()::put);
        Environment environment = start("spring.config.import=etcd:app/db.yml", "spring.profiles.active=eu")
                .getEnvironment();
        assertThat(environment.resolvePlaceholders("${a} ${b} ${c}")).isEqualTo("1 2 3");

        etcd.kv().put("app/db.yml", "a: 4");

        await().until(() -> environment.getProperty("a"), "4"::equals);
    }

    @Test
    void bareImport_readsSharedAndOwnPrefix() {
        Map.of(
                        "config/application/all.yml",
                        "{a: 1, b: 1, c: 1}",
                        "config/application,eu/all.yml",
                        "{b: 2, c: 2}",
                        "config/shop/c",
                        "3")
                .forEach(etcd.kv()::put);

        assertThat(start("spring.config.import=etcd:", "spring.application.name=shop", "spring.profiles.active=eu")
                        .getEnvironment()
                        .resolvePlaceholders("${a} ${b} ${c}"))
                .isEqualTo("1 2 3");
    }

    @Test
    void addressAsImportAndMisspelledSetting_getWarnings(CapturedOutput output) {
        start(
                "spring.config.import=optional:etcd:127.0.0.1:2379",
                "pinwheel.etcd.endpoint=a",
                "pinwheel.etcd.ssl.bundel=a",
                "pinwheel.etcd.config.watch=true",
                "pinwheel.etcd.other.name=a",
                "pinwheel.etcd.discovery.enable=true",
                "pinwheel.etcd.discovery.metadata.zone=eu",
                "pinwheel.etcd.lockregistry.tll=5s",
                "pinwheel.etcd.shedlock.enable=true",
                "pinwheel.etcd.shedlock.prefix=jobs/",
                "pinwheel.etcd.responseTimeout=5s");

        assertThat(output)
                .contains("addresses belong in pinwheel.etcd.endpoints")
                .contains("ignoring unknown properties: pinwheel.etcd.discovery.enable, pinwheel.etcd.endpoint,"
                        + " pinwheel.etcd.lockregistry.tll, pinwheel.etcd.shedlock.enable, pinwheel.etcd.ssl.bundel"
                        + System.lineSeparator());
    }

    @Test
    void settingsInProfileFileAndOtherImport_areUsed(@TempDir Path dir) throws IOException {
        etcd.kv().put("app/shop/color", "blue");
        enableAuthentication();
        Path secrets = Files.createDirectory(dir.resolve("secrets"));
        Files.writeString(secrets.resolve("pinwheel.etcd.password"), SECRET + "\n");
        // Use forward slashes, because a backslash is an escape character in a properties file.
        String tree = secrets.toString().replace('\\', '/');
        Files.writeString(
                dir.resolve("application.properties"),
                "shop.color=file\nspring.config.import=etcd:${folder}/,configtree:" + tree + "/");
        Files.writeString(dir.resolve("application-eu.properties"), "folder=app\npinwheel.etcd.username=root");

        Shop shop = start("spring.config.location=" + dir + "/", "spring.profiles.active=eu")
                .getBean(Shop.class);

        assertThat(shop.getColor()).isEqualTo("blue");
    }

    @Test
    @Tag("slow")
    void writeBetweenTwoReads_isNotImported() {
        etcd.kv().put("app/shop/color", "blue");
        Requests first = Requests.path("/etcdserverpb.KV/Range").withParameter("key", "app/");
        cluster.faults().next(1).matching(first).inject(Fault.delay(Duration.ofMillis(500)));
        CompletableFuture<Void> write = CompletableFuture.runAsync(() -> {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !cluster.journal().entries(first).isEmpty());
            etcd.kv().put("app,eu/shop/color", "late");
        });

        Shop shop = start(IMPORT, "spring.profiles.active=eu", "pinwheel.etcd.config.watch=false")
                .getBean(Shop.class);

        write.join();
        assertThat(shop.getColor()).isEqualTo("blue");
    }

    @Test
    void etcdAway_analysisNamesEndpointAndRemedy(CapturedOutput output) {
        member.kill();
        assertStartFails(output, List.of(member.uri().toString(), "pinwheel.etcd.endpoints", "optional:"), IMPORT);
    }

    @Test
    void wrongPassword_analysisNamesProperty(CapturedOutput output) {
        enableAuthentication();
        assertStartFails(
                output,
                List.of("pinwheel.etcd.password"),
                IMPORT,
                "pinwheel.etcd.username=root",
                "pinwheel.etcd.password=not-" + SECRET);
    }

    @ParameterizedTest
    @CsvSource({
        "app/shop/limit, shop.limit in etcd key \"app/shop/limit\" is not a valid int",
        "app/shop/color, shop.color in etcd key \"app/shop/color\" violates the constraint Size",
        "app/all.yaml, etcd key \"app/all.yaml\" is invalid",
        "other/key, has no key that starts with \"app/\""
    })
    void badKeys_analysisHasNoValue(String key, String words, CapturedOutput output) {
        etcd.kv().put(key, SECRET);
        assertStartFails(output, List.of(words), IMPORT);
    }

    @ParameterizedTest
    @CsvSource({
        "spring.config.import=etcd:a/;etcd:b/, must specify a single key prefix",
        "spring.config.import=etcd:127.0.0.1:2379, Server addresses belong in",
        "spring.config.import=etcd://root:" + SECRET + "@127.0.0.1/app, Server addresses belong in",
        "spring.config.import=etcd:${missing}/, unresolved placeholder",
        "pinwheel.etcd.endpoints=http://root:" + SECRET + "@127.0.0.1:0, Failed to build",
        "pinwheel.etcd.endpoints=, Failed to build",
        "pinwheel.etcd.password=" + SECRET + ", Set pinwheel.etcd.username",
        "pinwheel.etcd.ssl.bundle=missing, SSL bundle \"missing\" was not found",
        "pinwheel.etcd.transport=missing, no etcd transport named",
        "pinwheel.etcd.deadline=0s, deadline",
        "pinwheel.etcd.startup-timeout=0s, startupTimeout",
        "pinwheel.etcd.response-timeout=-1s, imeout"
    })
    @Tag("slow")
    void badProperty_analysisSaysWhy(String property, String words, CapturedOutput output) {
        assertStartFails(output, List.of(words), property);
    }

    @ParameterizedTest
    @CsvSource({"false", "off"})
    void disabled_hasNoBeansAndReadsNothing(String value) {
        assertThat(start(IMPORT, "pinwheel.etcd.enabled=" + value).getBeanDefinitionNames())
                .noneMatch(name -> name.startsWith("etcd"));
        assertThat(cluster.journal().entries(Requests.path("/etcdserverpb.KV/Range")))
                .isEmpty();
    }

    @Test
    void aheadOfTimeProcessing_needsNoEtcd() {
        member.kill();
        System.setProperty("spring.aot.processing", "true");
        try {
            assertThat(start(IMPORT).isRunning()).isTrue();
        } finally {
            System.clearProperty("spring.aot.processing");
        }
    }
}
