package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.kv.Get;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that keys with a TTL are never left out unless the user has chosen that. */
class TtlChoiceTest extends WithCluster {

    @Test
    void start_withoutAChoice_isRefused_andWritesNothing() {
        set("a=1");
        keys.set("/app/sessions", "", SetOptions.dir().withTtl(HOUR));
        set("sessions/ann=1", "sessions/bob=2");

        assertRefused(() -> follow(plan), "keys with a TTL (2 in total; the first is /app/sessions/ann)");

        assertThat(kv.get(Get.prefix("pinwheel/migrate-v2/")).entries()).isEmpty();
        assertThat(inV3()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void choice_ofTheFirstStep_appliesToTheLaterOnes(KeysWithTtl choice) {
        set("a=1");
        addSession();
        try (ClientLog log = new ClientLog()) {
            follow(plan.keysWithTtl(choice)).close();
            follow(plan).close();

            assertThat(log.lines()).noneMatch(line -> line.contains("has a TTL"));
        }

        assertThat(inV3().contains("session=1")).isEqualTo(choice == KeysWithTtl.LEASE);
        assertThat(plan.verify().isEqual()).isTrue();
        assertThat(plan.deleteSource().keysDeleted()).isOne();
    }

    @Test
    void choice_canChangeToLeases_butNotBack() {
        addSession();
        follow(plan.keysWithTtl(KeysWithTtl.LEAVE_OUT)).close();

        follow(plan.keysWithTtl(KeysWithTtl.LEASE)).close();
        follow(plan.keysWithTtl(KeysWithTtl.LEAVE_OUT)).close();

        assertThat(inV3()).containsExactly("session=1");
    }

    @Test
    void keyWithTtl_afterTheStart_isReportedOnce_andCountsAsMissing() {
        set("a=1");
        try (ClientLog log = new ClientLog();
                V2Migration copy = follow(plan)) {
            addSession();
            eventually(() -> assertThat(log.lines()).anyMatch(line -> line.contains("/app/session has a TTL")));
            copy.awaitCaughtUp(LIMIT);

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("has a TTL"))
                    .hasSize(1);
        }

        Comparison comparison = plan.verify();

        assertThat(comparison.missing()).containsExactly("/app/session");
        assertThat(comparison.withTtl()).containsExactly("/app/session");
        assertRefused(plan::deleteSource, "Run --verify first");
        assertThat(plan.keysWithTtl(KeysWithTtl.LEAVE_OUT).verify().isEqual()).isTrue();
        assertThat(plan.deleteSource().keysDeleted()).isOne();
    }

    @Test
    void migrationOfAnEarlierRelease_withoutAChoice_resumes() {
        set("a=1");
        addSession();
        kv.put(STATE, """
                format=1
                from=/app
                prefix=/app/
                ttl=false
                cluster=%s
                index=1
                owner=0b6f7a52-6c0e-4f0b-9d53-5a1c2e7d8f10
                foreign=0
                """.formatted(keys.get("/").clusterId()));

        V2Migration copy = follow(plan);

        assertThat(inV3()).containsExactly("a=1");
        assertThat(copy.verify().missing()).containsExactly("/app/session");
    }

    @Test
    @Tag("slow")
    void command_asksForTheChoice_inStepOneAndInStepThree() {
        set("a=1");
        addSession();
        Command refused = run("--from=/app");
        assertThat(refused.status()).isEqualTo(3);
        assertThat(refused.output()).contains("Add --ttl to copy them, or --skip-ttl");
        keys.delete("/app/session");
        follow(plan).close();
        addSession();

        Command undecided = run("--from=/app", "--verify");

        assertThat(undecided.status()).isOne();
        assertThat(undecided.output()).contains("1 differences", "verify with --skip-ttl");
        Command decided = run("--from=/app", "--verify", "--skip-ttl");
        assertThat(decided.status()).isZero();
        assertThat(decided.output()).contains("0 differences").doesNotContain("--skip-ttl");
    }

    private void addSession() {
        keys.set("/app/session", "1", SetOptions.ttl(HOUR));
    }
}
