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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a timed {@code tryLock} backs off after a failure, using virtual time. */
class FailedTriesTest {
    private final AtomicLong now = new AtomicLong();
    private final List<Duration> requests = new ArrayList<>();
    private EtcdException failure = new ClusterException("no endpoint works", List.of(), Outcome.NOT_APPLIED);
    private final TimedTries tries =
            new TimedTries(failing(AsyncKv.class), "locks/", now::get, nanos -> now.addAndGet(Math.max(0, nanos)));

    @ParameterizedTest
    @CsvSource({"50, 500, 550", "50, 60000, 1000", "800, 500, 1000", "3000, 500, 3000"})
    void connectionsFail_nextTryPausesWithinItsTime(long startsAt, long timeout, long asksAt) {
        assertTryFails(timeout);
        now.set(MILLISECONDS.toNanos(startsAt));

        assertTryFails(timeout);

        assertThat(requests).containsExactly(Duration.ZERO, Duration.ofMillis(asksAt));
        assertThat(Duration.ofNanos(now.get())).hasMillis(asksAt);
    }

    @Test
    void otherThread_afterAFailure_doesNotPause() {
        assertTryFails(500);

        CompletableFuture.runAsync(() -> assertTryFails(500), task -> new Thread(task).start())
                .join();

        assertThat(requests).containsExactly(Duration.ZERO, Duration.ZERO);
    }

    @Test
    void proxyAnswersInPlaceOfEtcd_pausesToo() {
        failure = new InvalidResponseException("not found", URI.create("http://proxy"), 404, Outcome.NOT_APPLIED, null);

        assertTryFails(Long.MAX_VALUE);
        assertTryFails(Long.MAX_VALUE);

        assertThat(requests).containsExactly(Duration.ZERO, Duration.ofSeconds(1));
    }

    private void assertTryFails(long timeoutMillis) {
        EtcdReentrantLock lock = failing(EtcdReentrantLock.class);

        assertThatThrownBy(() -> tries.tryLock("locks/leader", lock, MILLISECONDS.toNanos(timeoutMillis)))
                .isSameAs(failure);
    }

    private <T> T failing(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> {
            requests.add(Duration.ofNanos(now.get()));
            throw failure;
        }));
    }
}
