package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the migration keeps keys that exist only in v3, even if an application rewrites them with the same value.
 */
class ForeignKeysTest extends WithCluster {

    @BeforeEach
    void fill() {
        set("copied=1", "gone=1", "replaced=1");
        kv.put("/app/replaced", "old");
        kv.put("/app/own", "setting");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writtenAgain_stays_whileCopiedKeysAreDeleted(boolean isOldState) {
        V2Migration first = follow(plan.overwrite());
        kv.put("/app/own", "setting");
        set("copied=2"); // Make the migration's last write newer than the application's.
        first.awaitCaughtUp(LIMIT);
        first.close();
        keys.delete("/app/gone");
        if (isOldState) {
            kv.put(STATE, kv.get(STATE).orElseThrow().value().replaceFirst("foreign=.*\n", ""));
        }

        follow(plan).close();
        assertThat(inV3()).containsExactly("copied=2", "own=setting", "replaced=1");
        follow(plan);
        keys.delete("/app/replaced");
        awaitInV3("copied=2", "own=setting");
    }

    @Test
    void deletedAndWrittenAgain_stays() {
        follow(plan.overwrite()).close();
        kv.delete("/app/own");
        kv.put("/app/own", "setting");

        follow(plan);

        assertThat(inV3()).contains("own=setting");
    }

    @Test
    void writtenAgain_staysBesideAKeyThatIsLeftOut() {
        keys.set("/app/own", "session", SetOptions.ttl(HOUR));
        follow(plan.overwrite().keysWithTtl(KeysWithTtl.LEAVE_OUT)).close();
        kv.put("/app/own", "setting");

        follow(plan);

        assertThat(inV3()).contains("own=setting");
    }

    @Test
    void binaryNameWrittenAgain_stays() {
        Put binary = Put.of(Bytes.of(new byte[] {'/', 'a', 'p', 'p', '/', -1}), Bytes.utf8("1"));
        kv.put(binary);
        follow(plan.overwrite()).close();
        kv.put(binary);

        follow(plan);

        assertThat(kv.get(Get.prefix("/app/")).count()).isEqualTo(5);
    }

    @Test
    void replacedKey_isDeletedAfterARestart() {
        follow(plan.overwrite()).close();
        keys.delete("/app/replaced");

        follow(plan);

        assertThat(inV3()).containsExactly("copied=1", "gone=1", "own=setting");
    }

    @Test
    void keysThatCannotBeToldApart_stopTheCopy() {
        follow(plan.overwrite()).close();
        kv.put("/app/own", "setting");
        keys.delete("/app/replaced");

        assertRefused(() -> follow(plan), "another program has changed keys");
        assertThat(inV3()).contains("own=setting", "replaced=1");
    }
}
