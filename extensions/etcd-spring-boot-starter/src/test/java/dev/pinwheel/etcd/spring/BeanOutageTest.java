package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spring.internal.reload.WaitingRefresh;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.GenericScope;
import org.springframework.cloud.endpoint.RefreshEndpoint;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.Assert;

/** Checks that a bean whose server is down only holds up changes to the properties that it uses. */
@Tag("slow")
class BeanOutageTest extends ApplicationFixture {
    private static final String NOT_THE_CAUSE = "also fails with the previous values";

    @EnableScheduling
    static class Servers {
        final AtomicInteger connects = new AtomicInteger();

        /** The name of each other bean that was created. */
        final List<String> created = new CopyOnWriteArrayList<>();

        volatile String down = "";
    }

    @RefreshScope
    static class Cache {
        Cache(Servers servers, @Value("${host:first}") String host) {
            boolean isDown = servers.down.equals(host);
            servers.connects.incrementAndGet();
            Assert.state(!isDown && !host.equals("unknown"), SECRET);
        }

        public void clear() {}

        /** Makes every reload recreate the bean. */
        @PreDestroy
        void disconnect() {}
    }

    @RefreshScope
    static class CacheWithJob extends Cache {
        CacheWithJob(Servers servers, @Value("${host:first}") String host) {
            super(servers, host);
        }

        @Scheduled(initialDelayString = "PT1H", fixedDelayString = "PT1H")
        void evict() {}
    }

    @RefreshScope
    static class Greeter {
        Greeter(Servers servers) {
            servers.created.add("greeter");
        }
    }

    @RefreshScope
    static class Report {
        Report(Servers servers) {
            servers.created.add("report");
        }

        @Scheduled(initialDelayString = "PT1H", fixedDelayString = "PT1H")
        void send() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Cache.class, CacheWithJob.class})
    void unrelatedChange_isAppliedAndOnlyTheFailingBeanIsRetried(Class<?> cache, CapturedOutput output) {
        ApplicationContext context = startInOutage(cache);
        Servers servers = context.getBean(Servers.class);
        etcd.kv().put("app/all.yaml", "banner.color: red");
        awaitLog(output, "configuration changed");
        List<String> created = List.copyOf(servers.created);

        int connects = servers.connects.get();
        await().until(() -> servers.connects.get() >= connects + 2);

        assertThat(servers.created).isEqualTo(created);
        assertThat(states(context)).containsExactly("current");
        assertThat(context.getEnvironment().getProperty("banner.color")).isEqualTo("red");

        servers.down = "";

        await().until(context.getBean(GenericScope.class).getErrors()::isEmpty);
    }

    @Test
    void rollbackDuringAnOutage_recreatesTheBeansThatCannotWait(CapturedOutput output) {
        Servers servers = startInOutage(Cache.class).getBean(Servers.class);
        servers.created.clear();

        etcd.kv().put("app/host", "unknown");

        awaitLog(output, "configuration refused");
        // The bean is created first with the new values, and then with the previous ones.
        assertThat(servers.created).containsExactly("report", "report");
    }

    @Test
    void requestDuringAnOutage_isAppliedWithoutLaterChanges() {
        ApplicationContext context = startInOutage(Cache.class, "pinwheel.etcd.config.watch=false");
        etcd.kv().put("app/shop/limit", "2");
        assertThat(context.getBean(WaitingRefresh.class).refresh().getStatus()).isEqualTo(200);
        etcd.kv().put("app/shop/limit", "3");

        context.getBean(Servers.class).down = "";

        await().until(() -> states(context), List.of("current")::equals);
        assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(2);
    }

    @Test
    void contextRestartsDuringAnOutage_changeIsStillApplied() {
        ConfigurableApplicationContext context = startInOutage(Cache.class, "pinwheel.etcd.config.watch=false");
        etcd.kv().put("app/shop/limit", "2");
        context.getBean(WaitingRefresh.class).refresh();

        context.stop();
        context.getBean(Servers.class).down = "";
        context.start();

        await().until(() -> context.getBean(Shop.class).getLimit() == 2);
    }

    @Test
    void laterChangeThatAvoidsTheOutage_isAppliedAndEndsTheRetries(CapturedOutput output) {
        ApplicationContext context = startInOutage(Cache.class);
        etcd.kv().put("app/shop/limit", "2");
        awaitLog(output, "configuration changed");

        etcd.kv().put("app/host", "second");

        awaitLog(output, "recreated bean");
        assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(2);
        assertNothingIsRetried(context);
    }

    @Test
    void badValueDuringAnOutage_staysRefused(CapturedOutput output) {
        ApplicationContext context = startInOutage(Cache.class);
        etcd.kv().put("app/host", "unknown");
        awaitLog(output, NOT_THE_CAUSE);

        context.getBean(Servers.class).down = "";

        awaitLog(output, "recreated bean");
        assertNothingIsRetried(context);
        assertThat(states(context)).containsExactly("refused");
    }

    @Test
    void revertDuringAnOutage_healthRecoversAfterwards(CapturedOutput output) {
        ApplicationContext context = startInOutage(Cache.class);
        etcd.kv().put("app/host", "unknown");
        awaitLog(output, NOT_THE_CAUSE);
        etcd.kv().delete("app/host");
        await().until(() -> states(context), List.of("current")::equals);
        assertThat(context.getBean(GenericScope.class).getErrors()).isNotEmpty();

        context.getBean(Servers.class).down = "";

        await().until(context.getBean(GenericScope.class).getErrors()::isEmpty);
    }

    @Test
    void serverHasMovedForGood_logSaysWhatToDoAndThatWorks(CapturedOutput output) {
        ApplicationContext context = startInOutage(Cache.class);

        etcd.kv().put("app/host", "unknown");

        awaitLog(output, NOT_THE_CAUSE);
        assertThat(output)
                .contains("write a key again or send a refresh request")
                .doesNotContain("is not the cause");
        etcd.kv().put("app/host", "second");
        await().until(() -> states(context), List.of("current")::equals);
    }

    static class Port {
        final AtomicInteger busyAttempts = new AtomicInteger();
    }

    /** Releases its port too late for a reload and the rollback, but in time for a retry. */
    @RefreshScope
    @Import(Port.class)
    static class SlowToClose {
        private final Port port;

        SlowToClose(Port port) {
            this.port = port;
            Assert.state(port.busyAttempts.getAndDecrement() <= 0, "the port is in use");
        }

        @PreDestroy
        void close() {
            port.busyAttempts.set(2);
        }
    }

    @Test
    void beanThatOnlyFailsInReloads_getsTheChangeAndRecovers() {
        ApplicationContext context = startInOutage(SlowToClose.class, "pinwheel.etcd.config.watch=false");
        etcd.kv().put("app/shop/limit", "2");

        assertThat(context.getBean(WaitingRefresh.class).refresh().getStatus()).isEqualTo(200);

        await().until(context.getBean(GenericScope.class).getErrors()::isEmpty);
        assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(2);
    }

    static class Evictor {
        private final Cache cache;
        volatile Runnable afterCall = () -> {};

        Evictor(Cache cache) {
            this.cache = cache;
        }

        @Order(0)
        @EventListener(EnvironmentChangeEvent.class)
        void onChange() {
            try {
                cache.clear();
            } finally {
                afterCall.run();
            }
        }
    }

    /** Rebinding this singleton calls the cache. It is rebound before {@link Shop}. */
    @ConfigurationProperties("shop")
    static class Warmer extends Shop {
        private final Cache cache;

        @Autowired
        Warmer(Cache cache) {
            this.cache = cache;
        }

        @PostConstruct
        void warmUp() {
            cache.clear();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Evictor.class, Warmer.class})
    void listenerNeedsTheFailingBean_changeIsAppliedAndHealthRecovers(Class<?> needsCache, CapturedOutput output) {
        sources.add(0, needsCache);
        ApplicationContext context = startInOutage(Cache.class);

        etcd.kv().put("app/shop/limit", "2");

        awaitLog(output, "configuration changed");
        assertThat(context.getBeansOfType(Shop.class).values())
                .extracting(Shop::getLimit)
                .containsOnly(2);

        context.getBean(Servers.class).down = "";

        await().until(context.getBean(GenericScope.class).getErrors()::isEmpty);
        await().until(context.getBean(ConfigurationPropertiesRebinder.class).getErrors()::isEmpty);
    }

    @Test
    void outageEndsAfterAListenerFailedTheRollback_changeIsApplied() {
        sources.add(0, Evictor.class);
        ApplicationContext context = startInOutage(Cache.class);
        Evictor evictor = context.getBean(Evictor.class);
        // The first call is the reload's, which still reaches the old instance of the cache.
        evictor.afterCall = () -> evictor.afterCall = () -> context.getBean(Servers.class).down = "";

        etcd.kv().put("app/shop/limit", "2");

        await().until(() -> context.getBean(Servers.class).down.isEmpty());
        await().until(() -> states(context).equals(List.of("current"))
                && context.getBean(Shop.class).getLimit() == 2);
    }

    @Test
    void outageEndsWhileAListenerFailsTheRevert_stateBecomesCurrent(CapturedOutput output) {
        sources.add(0, Evictor.class);
        ApplicationContext context = startInOutage(Cache.class);
        etcd.kv().put("app/shop/limit", "2");
        awaitLog(output, "configuration changed");
        context.getBean(Evictor.class).afterCall = () -> context.getBean(Servers.class).down = "";

        long revision = etcd.kv().put("app/shop/limit", "1").position().revision();

        awaitLog(output, "configuration changed at revision " + revision);
        await().until(() -> states(context), List.of("current")::equals);
        assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(1);
    }

    @RefreshScope
    static class Painter {
        Painter(Shop shop) {
            Assert.state(!shop.getColor().equals("plaid"), "not a color");
        }
    }

    @RefreshScope
    static class Palette {
        private final Shop shop;

        Palette(Shop shop) {
            this.shop = shop;
        }

        public String color() {
            return shop.getColor();
        }
    }

    @RefreshScope
    @Import(Palette.class)
    static class PainterWithPalette {
        PainterWithPalette(Palette palette) {
            Assert.state(!palette.color().equals("plaid"), "not a color");
        }
    }

    /** No version of Spring Cloud resets a bean that has no default constructor. */
    @ConfigurationProperties("shop")
    static class Paint extends Shop {
        @Autowired
        Paint(Servers servers) {}
    }

    @RefreshScope
    @EnableConfigurationProperties(Paint.class)
    static class PainterWithPaint {
        PainterWithPaint(Paint paint) {
            Assert.state(!paint.getColor().equals("plaid"), "not a color");
        }
    }

    @RefreshScope
    static class PainterWithProvider {
        PainterWithProvider(ObjectProvider<Shop> shop) {
            Assert.state(!shop.getObject().getColor().equals("plaid"), "not a color");
        }

        /** Without this, the bean would wait for a call. */
        @PreDestroy
        void close() {}
    }

    @RefreshScope
    @EnableConfigurationProperties(StaticPaint.class)
    static class PainterWithStaticField {
        PainterWithStaticField() {
            Assert.state(!StaticPaint.color.equals("plaid"), "not a color");
        }

        /** Without this, the bean would wait for a call. */
        @PreDestroy
        void close() {}
    }

    @ConfigurationProperties("paint")
    public static class StaticPaint {
        private static volatile String color = "";

        public String getColor() {
            return color;
        }

        public void setColor(String value) {
            color = value;
        }
    }

    /** The rollback must remove the new property from the singleton, or the bean would fail again. */
    @ParameterizedTest
    @ValueSource(classes = {Painter.class, PainterWithPalette.class, PainterWithPaint.class, PainterWithProvider.class})
    void badValueInAnAddedKey_isBlamed(Class<?> painter, CapturedOutput output) {
        startInOutage(painter);

        etcd.kv().put("app/shop/color", "plaid");

        awaitLog(output, "configuration refused");
        assertThat(output).contains("Correct the value").doesNotContain(NOT_THE_CAUSE);
    }

    @Test
    void badValueInAStaticField_isBlamed(CapturedOutput output) {
        startInOutage(PainterWithStaticField.class);

        etcd.kv().put("app/paint/color", "plaid");

        awaitLog(output, "configuration refused");
        assertThat(output).contains("Correct the value").doesNotContain(NOT_THE_CAUSE);
    }

    private ConfigurableApplicationContext startInOutage(Class<?> cache, String... properties) {
        etcd.kv().put("app/shop/limit", "1");
        sources.addAll(List.of(SimpleMeterRegistry.class, RefreshEndpoint.class, Servers.class));
        sources.addAll(List.of(Greeter.class, Report.class, cache));
        ConfigurableApplicationContext context =
                start(Stream.concat(Stream.of(IMPORT), Stream.of(properties)).toArray(String[]::new));
        context.getBean(Servers.class).down = "first";
        return context;
    }

    /** Waits for longer than the first two retry delays. */
    private static void assertNothingIsRetried(ApplicationContext context) {
        AtomicInteger connects = context.getBean(Servers.class).connects;
        int before = connects.get();
        await().during(Duration.ofMillis(2500)).until(() -> connects.get() == before);
    }
}
