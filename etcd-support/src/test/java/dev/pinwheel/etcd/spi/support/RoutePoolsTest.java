package dev.pinwheel.etcd.spi.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Tests that each route has its own connection pool (T9.1), and that outdated pools are closed (T9.3). */
class RoutePoolsTest {
    private final OpenExchanges open = new OpenExchanges();
    private final RoutePools<Counting> pools = new RoutePools<>(Duration.ZERO, Runnable::run, _ -> new Counting());

    private static final class Counting implements RoutePools.Pool {
        int idleCloses;
        boolean isClosed;

        @Override
        public void closeIdle() {
            idleCloses++;
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private record Use(Counting pool, SerialExchange exchange) {
        Counting ended() {
            exchange.complete();
            return pool;
        }
    }

    private Use use(RoutePools<Counting> from, String uri, long generation) {
        SerialExchange exchange = open.start(new Recorder()).orElseThrow();
        HttpRequest request = HttpRequest.builder("GET", URI.create(uri))
                .route(new Route(Optional.empty(), generation))
                .build();
        return new Use(from.use(request, exchange), exchange);
    }

    private Use use(long generation) {
        return use(pools, "http://etcd/", generation);
    }

    @Test
    void spellingsOfOneOrigin_shareAPool() {
        assertThat(use(pools, "HTTP://Etcd:80/a", 0).pool()).isSameAs(use(0).pool());
        assertThat(use(pools, "https://etcd:80/", 0).pool()).isNotSameAs(use(0).pool());
    }

    @Test
    void olderGeneration_shrinksUntilItsLastExchangeEnds() {
        Use first = use(0);
        Use second = use(0);
        Counting other = use(pools, "http://other/", 0).ended();
        Counting newest = use(1).ended();
        assertThat(first.pool().idleCloses).isEqualTo(1);
        assertThat(first.ended().idleCloses).isEqualTo(2);
        assertThat(first.pool().isClosed).isFalse();
        assertThat(second.ended().isClosed).isTrue();
        assertThat(pools.all()).containsExactlyInAnyOrder(other, newest);
    }

    @Test
    void tenThousandGenerations_leaveOnePool() {
        for (int i = 1; i <= 10_000; i++) {
            use(i).ended();
            assertThat(use(i - 1).ended().isClosed).isTrue();
        }
        assertThat(pools.all()).hasSize(1);
    }

    @Test
    void poolUnusedBeyondIdleTimeout_isForgotten() {
        RoutePools<Counting> brief = new RoutePools<>(Duration.ofMillis(1), Runnable::run, _ -> new Counting());
        Counting busy = use(brief, "http://busy/", 0).pool();
        Counting gone = use(brief, "http://gone/", 0).ended();
        for (int generation = 0; !gone.isClosed; generation++) {
            use(brief, "http://etcd/", generation).ended();
        }
        assertThat(brief.all()).contains(busy).doesNotContain(gone);
    }

    @Test
    void close_reachesPoolsWhoseClosingNeverRan() {
        RoutePools<Counting> lazy = new RoutePools<>(Duration.ZERO, _ -> {}, _ -> new Counting());
        Counting old = use(lazy, "http://etcd/", 0).ended();
        use(lazy, "http://etcd/", 1).ended();
        lazy.close();
        assertThat(old.isClosed).isTrue();
        assertThat(lazy.all()).isEmpty();
    }

    @Test
    void exchangeAfterClose_closesItsPoolWithoutExecutor() {
        RoutePools<Counting> stopped = new RoutePools<>(
                Duration.ZERO,
                _ -> {
                    throw new RejectedExecutionException();
                },
                _ -> new Counting());
        stopped.close();
        assertThat(use(stopped, "http://etcd/", 0).ended().isClosed).isTrue();
    }
}
