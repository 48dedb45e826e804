package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spring.internal.config.ConfigStatus;
import dev.pinwheel.etcd.spring.internal.reload.WaitingRefresh;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.endpoint.RefreshEndpoint;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.test.util.ReflectionTestUtils;

/** Tests configuration reloads that are blocked by a running method in a refresh-scoped bean. */
@Tag("slow")
class BlockedReloadTest extends ApplicationFixture {
    private static final String WARNING = "reload has not finished";

    @RefreshScope
    static class Busy {
        public void during(Runnable work) {
            work.run();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void longMethod_isStaleUntilItReturns(boolean wasRefused, CapturedOutput output) {
        ConfigurableApplicationContext context = startAndAwaitFirstReload(output);
        Lifecycle watch = context.getBean("etcdConfigWatch", Lifecycle.class);
        watch.stop();
        ReflectionTestUtils.setField(watch, "blockedAfter", Duration.ofMillis(200));
        if (wasRefused) {
            context.getBean(ConfigStatus.class).refused("an earlier change");
        }
        etcd.kv().put("app/shop/limit", "2");

        context.getBean(Busy.class).during(() -> {
            watch.start();
            awaitLog(output, WARNING);
            assertThat(states(context)).containsExactly("stale");
        });

        await().until(() -> states(context), List.of("current")::equals);
        assertThat(output).containsOnlyOnce(WARNING).containsOnlyOnce("no longer blocked");
        await().until(() -> !hasWatchdog());
    }

    @Test
    void stopWhileBlocked_endsTheWatchdog(CapturedOutput output) {
        ConfigurableApplicationContext context = startAndAwaitFirstReload(output);
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> stopped = blocked.thenRunAsync(context::stop);

        context.getBean(Busy.class).during(() -> {
            etcd.kv().put("app/shop/limit", "2");
            await().until(() -> context.getBean(Shop.class).getLimit() == 2 && hasWatchdog());
            blocked.complete(null);
            await().until(() -> !hasWatchdog());
        });

        assertThat(stopped).succeedsWithin(LIMIT);
        assertThat(output).doesNotContain(WARNING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refreshRequest_returns503WhileTheBeanIsBusy(boolean hasChange) {
        sources.addAll(List.of(Busy.class, RefreshEndpoint.class));
        ConfigurableApplicationContext context = start(OPTIONAL_IMPORT, "pinwheel.etcd.config.watch=false");
        if (hasChange) {
            etcd.kv().put("app/shop/limit", "2");
        }
        Lifecycle watch = context.getBean("etcdConfigWatch", Lifecycle.class);
        WaitingRefresh endpoint = context.getBean(WaitingRefresh.class);
        CompletableFuture<Void> reachedBeans = new CompletableFuture<>();
        context.addApplicationListener(event -> {
            if (event instanceof EnvironmentChangeEvent) {
                reachedBeans.complete(null);
            }
        });
        CompletableFuture<Integer> firstStatus = new CompletableFuture<>();

        context.getBean(Busy.class).during(() -> {
            new Thread(() -> firstStatus.complete(endpoint.refresh().getStatus())).start();
            assertThat(reachedBeans).succeedsWithin(LIMIT);
            ReflectionTestUtils.setField(watch, "requestTimeout", Duration.ofMillis(200));

            assertThat(CompletableFuture.supplyAsync(() -> endpoint.refresh().getStatus()))
                    .succeedsWithin(LIMIT)
                    .isEqualTo(503);
        });

        assertThat(firstStatus).succeedsWithin(LIMIT).isEqualTo(200);
    }

    private ConfigurableApplicationContext startAndAwaitFirstReload(CapturedOutput output) {
        sources.addAll(List.of(Busy.class, SimpleMeterRegistry.class));
        ConfigurableApplicationContext context = start(OPTIONAL_IMPORT);
        etcd.kv().put("app/shop/limit", "1");
        awaitLog(output, "configuration changed");
        return context;
    }

    private static boolean hasWatchdog() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("etcd-config-watchdog"));
    }
}
