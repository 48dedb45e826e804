package dev.pinwheel.etcd.spring.internal.locks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.recipes.EtcdReentrantLock;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long a timed try takes while etcd is not available, in virtual time. */
class FailedTriesTest {
    private final AtomicLong now = new AtomicLong();

    @ParameterizedTest
    @CsvSource({"500, 0, 500", "500, 200, 500", "500, 2000, 2000", "60000, 0, 1000", "60000, 3000, 3000"})
    void connectionsFail_throwsAfterASecondOrAtTheTimeout(long timeout, long failsAfter, long throwsAfter) {
        EtcdException failure = new ClusterException("no endpoint works", List.of(), Outcome.NOT_APPLIED);

        assertThat(timeOfTry(timeout, failsAfter, failure)).hasMillis(throwsAfter);
    }

    @Test
    void proxyAnswersInPlaceOfEtcd_pausesToo() {
        EtcdException failure =
                new InvalidResponseException("not found", URI.create("http://proxy"), 404, Outcome.NOT_APPLIED, null);

        assertThat(timeOfTry(Long.MAX_VALUE, 0, failure)).hasSeconds(1);
    }

    private Duration timeOfTry(long timeoutMillis, long failsAfterMillis, EtcdException failure) {
        EtcdReentrantLock lock = failing(EtcdReentrantLock.class, failsAfterMillis, failure);
        TimedTries tries = new TimedTries(
                failing(AsyncKv.class, 0, failure), "locks/", now::get, nanos -> now.addAndGet(Math.max(0, nanos)));

        assertThatThrownBy(() -> tries.tryLock("locks/leader", lock, MILLISECONDS.toNanos(timeoutMillis)))
                .isSameAs(failure);
        return Duration.ofNanos(now.get());
    }

    private <T> T failing(Class<T> type, long afterMillis, EtcdException failure) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            now.addAndGet(MILLISECONDS.toNanos(afterMillis));
            throw failure;
        }));
    }
}
