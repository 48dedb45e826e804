package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import org.junit.jupiter.api.Test;

/** Tests the migration state that is stored in etcd. Future versions must read these samples, so never change them. */
class StoredFormatTest extends WithCluster {
    private static final String STATE_1 = """
            format=1
            from=/app
            prefix=/app/
            hidden=/app/_%C3%BC+x
            ttl=true
            cluster=cdf818194e3a8c32
            index=1
            owner=0b6f7a52-6c0e-4f0b-9d53-5a1c2e7d8f10
            checksum=0:1347917687653697528
            checksum=77:-5
            """;
    private static final String VERIFIED_1 = """
            format=1
            compared=/app:4711
            compared=/app/_x:y:4712
            expiring=/app/tmp
            """;

    @Test
    void format1_isWrittenAsItIsRead() {
        assertThat(State.parse(KeyValue.of("k", STATE_1 + "unknown=1\n")).fields())
                .hasToString(STATE_1);
        assertThat(State.parse(KeyValue.of("k", STATE_1 + "foreign=-7\n")).fields())
                .hasToString(STATE_1 + "foreign=-7\n");
        assertThat(Verified.parse(KeyValue.of("k", VERIFIED_1)).fields()).hasToString(VERIFIED_1);
        assertThat(State.hash(Bytes.utf8("/app/a"), Bytes.utf8("1"), 77)).isEqualTo(-4704892506309443879L);
    }

    @Test
    void migrationInFormat1_isContinued() {
        set("a=1", "b=2", "_ü x=3", "tmp/c=4");
        kv.put(STATE, STATE_1.replace("cdf818194e3a8c32", keys.get("/").clusterId()));
        kv.put("/app/a", "1");
        kv.put("/app/b", "2");
        kv.put("pinwheel/migrate-v2/verified:/app/", VERIFIED_1);

        assertThat(follow(plan).progress().keysCopied()).isEqualTo(2);
        assertThat(plan.deleteSource().writtenLater()).containsExactly("/app/_ü x", "/app/tmp/c");
        assertThat(kv.get(STATE).orElseThrow().value()).contains("\nowner=finished\n");
    }
}
