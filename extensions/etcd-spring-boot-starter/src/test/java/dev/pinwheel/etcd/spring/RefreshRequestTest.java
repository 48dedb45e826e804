package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spring.internal.reload.WaitingRefresh;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.cloud.endpoint.RefreshEndpoint;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Checks that refresh events are published on the request's thread. Listeners rely on this to read the HTTP request and
 * security context from thread-locals.
 */
@Tag("slow")
class RefreshRequestTest extends ApplicationFixture {
    private final List<Class<?>> eventsOnCaller = new CopyOnWriteArrayList<>();

    @Test
    void anyOutcome_publishesSpringsEventsOnTheCallersThread() {
        etcd.kv().put("app/shop/limit", "1");
        sources.add(RefreshEndpoint.class);
        ConfigurableApplicationContext context = start(IMPORT, "pinwheel.etcd.config.watch=false");
        Thread caller = Thread.currentThread();
        context.addApplicationListener(event -> {
            if (caller.equals(Thread.currentThread())) {
                eventsOnCaller.add(event.getClass());
            }
        });
        assertRefreshesOnCaller(context, 200);

        etcd.kv().put("app/shop/limit", "2");
        assertRefreshesOnCaller(context, 200);

        etcd.kv().put("app/shop/limit", "many");
        assertRefreshesOnCaller(context, 409);

        member.kill();
        assertRefreshesOnCaller(context, 503);
    }

    private void assertRefreshesOnCaller(ConfigurableApplicationContext context, int status) {
        eventsOnCaller.clear();
        assertThat(context.getBean(WaitingRefresh.class).refresh().getStatus()).isEqualTo(status);
        assertThat(eventsOnCaller).containsOnlyOnce(EnvironmentChangeEvent.class, RefreshScopeRefreshedEvent.class);
    }
}
