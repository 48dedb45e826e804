package dev.pinwheel.etcd.internal.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.testing.Options;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the classes that rebuild a {@link Put} to set its lease, and would drop an option that they don't know. */
class PutCopiesTest {
    private static final long LEASE = 5;

    static Stream<Named<Put>> puts() {
        return Options.each(Put.class, () -> Put.of("key", "value"), Set.of("withLease", "withTtl", "keepLease"));
    }

    @ParameterizedTest
    @MethodSource("puts")
    @SuppressWarnings("NullAway") // TimedKeys.lease uses only the leases.
    void putWithTtl_keepsEveryOption(Put put) {
        TimedKeys timed = new TimedKeys(new KvServices(new OneLease(), null, null, null, null, null, null));

        assertThat(timed.lease(put.withTtl(Duration.ofSeconds(30))))
                .withFailMessage("TimedKeys.lease must copy the option")
                .isEqualTo(put.withLease(LEASE));
    }

    @ParameterizedTest
    @MethodSource("puts")
    void putThatKeepsItsLeaseInTransact_keepsEveryOption(Put put) {
        BufferedTransaction transaction = new BufferedTransaction(
                get -> {
                    throw new AssertionError("unexpected read: " + get);
                },
                List::of);

        transaction.put(put.keepLease());

        // A buffered put has no result, so returnPrevious makes no difference.
        assertThat(((Put) transaction.txn().thenBranch().get(0)).returnPrevious())
                .withFailMessage("BufferedTransaction.withKept must copy the option")
                .isEqualTo(put.keepLease().returnPrevious());
    }

    private static final class OneLease implements KeyLeases {
        @Override
        public long newId() {
            return LEASE;
        }

        @Override
        public Optional<String> loss(long id) {
            return Optional.empty();
        }

        @Override
        public void attaching(long id) {}

        @Override
        public Steps<Duration> grant(long id, Duration ttl) {
            return Steps.done(ttl);
        }

        @Override
        public void discard(long id) {}
    }
}
