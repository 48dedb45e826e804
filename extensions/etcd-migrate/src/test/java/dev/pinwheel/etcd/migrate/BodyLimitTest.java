package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests migrating a v2 directory tree that exceeds the client's response size limit. */
@Tag("slow")
class BodyLimitTest extends WithCluster {

    @Test
    void copy_namesTheLimit_backsOff_andResumesWhenTheTreeFits() {
        set("a=1", "d/large=" + "x".repeat(5000));
        try (EtcdV2Client small = EtcdV2Client.builder()
                        .endpoints(etcd.endpoints())
                        .responseTimeout(LIMIT)
                        .livenessProbeAfter(Duration.ZERO)
                        .bodyLimit(4096)
                        .build();
                V2Migration copy = V2Migration.from(small, "/app")
                        .to(v3)
                        .keysWithTtl(KeysWithTtl.LEAVE_OUT)
                        .start()) {
            eventually(() -> assertThat(copy.progress().problem().orElse("")).contains("body limit of 4096 bytes"));
            EtcdException tooLarge =
                    catchThrowableOfType(EtcdException.class, () -> small.keys().get("/app", GetOptions.recursive()));
            assertThat(delaysAfter(tooLarge)).map(Duration::toSeconds).containsExactly(2L, 4L, 8L, 16L, 32L, 60L, 60L);

            keys.delete("/app/d/large");

            awaitInV3("a=1");
        }
    }

    @Test
    void outage_getsNoBackoff() {
        assertThat(delaysAfter(new DeadlineExceededException("no response", Outcome.UNKNOWN)))
                .containsOnly(Duration.ofMillis(250));
    }

    private static List<Duration> delaysAfter(EtcdException failure) {
        return Stream.iterate(Duration.ZERO, last -> Retry.nextDelay(last, failure))
                .skip(1)
                .limit(7)
                .toList();
    }
}
