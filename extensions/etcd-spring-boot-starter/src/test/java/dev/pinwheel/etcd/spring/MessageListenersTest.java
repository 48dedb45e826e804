package dev.pinwheel.etcd.spring;

import static java.lang.annotation.RetentionPolicy.RUNTIME;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.annotation.PreDestroy;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.scope.StandardScopeCache;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Checks that a refresh-scoped bean with a listener has one working consumer after a reload. */
@Tag("slow")
class MessageListenersTest extends ManualReloadFixture {
    private static final String RESTART = "require a restart, because they are used by a message listener";

    /** Declared like {@code @KafkaListener}, {@code @RabbitListener} and {@code @JmsListener}. */
    @Retention(RUNTIME)
    @Repeatable(QueueListeners.class)
    @MessageMapping
    @interface QueueListener {
        String value() default "orders";
    }

    @Retention(RUNTIME)
    @interface QueueListeners {
        QueueListener[] value();
    }

    /** Like the processors of those annotations, this one adds a consumer for each instance, and never removes one. */
    static class Broker implements BeanPostProcessor {
        final List<Object> consumers = new CopyOnWriteArrayList<>();

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof Handler && name.startsWith("scopedTarget.")) {
                consumers.add(bean);
            }
            return bean;
        }
    }

    interface Handler {
        default void handle() {}
    }

    @RefreshScope
    static class OnMethod implements Handler {
        @Value("${greeting:none}")
        String greeting = "";

        @QueueListener("${queue:orders}")
        void onOrder() {}
    }

    @RefreshScope
    @QueueListener
    static class OnClass implements Handler {}

    @RefreshScope
    static class Repeated implements Handler {
        @QueueListener("orders")
        @QueueListener("returns")
        void onOrder() {}
    }

    @RefreshScope
    static class Inherited extends OnMethod {}

    interface OrderHandler extends Handler {
        @QueueListener
        void onOrder();
    }

    @RefreshScope
    static class OnInterface implements OrderHandler {
        @Override
        public void onOrder() {}
    }

    static class BehindInterface {
        @Bean
        @RefreshScope
        Handler handler() {
            return new OnMethod();
        }
    }

    static class OwnProxy {
        @Bean
        @RefreshScope
        Handler handler() {
            return (Handler) new ProxyFactory(new OnMethod()).getProxy();
        }
    }

    @EnableAsync
    static class Advised {
        @Bean
        @RefreshScope
        Handler handler() {
            return new AsyncHandler();
        }
    }

    static class AsyncHandler extends OnMethod {
        @Async
        @Override
        public void handle() {}
    }

    @RefreshScope
    @ConfigurationProperties("orders")
    static class Bound implements Handler {
        public void setSize(int size) {}

        @QueueListener
        void onOrder() {}
    }

    /** The starter calls such a method after every refresh, in case it now returns a bean with jobs. */
    @EnableScheduling
    static class NullAtFirst {
        @Bean
        @RefreshScope
        @Nullable
        Handler handler(Environment environment) {
            return "0".equals(environment.getProperty("other")) ? null : new OnMethod();
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                OnMethod.class,
                OnClass.class,
                Repeated.class,
                Inherited.class,
                OnInterface.class,
                BehindInterface.class,
                OwnProxy.class,
                Advised.class,
                Bound.class,
                NullAtFirst.class
            })
    void unrelatedChanges_leaveOneConsumer(Class<?> source, CapturedOutput output) {
        ApplicationContext context = startWith(source);

        for (int i = 1; i <= 3; i++) {
            reload(context, List.of("other=" + i));
        }

        assertThat(context.getEnvironment().getProperty("other")).isEqualTo("3");
        assertThat(context.getBean(Broker.class).consumers).hasSize(1);
        assertThat(output).containsOnlyOnce("has @RefreshScope and a message listener");
        assertThat(output).doesNotContain(RESTART, "Split the bean");
    }

    @RefreshScope
    static class Closing extends OnMethod {
        final AtomicInteger closes = new AtomicInteger();

        @PreDestroy
        void close() {
            closes.incrementAndGet();
        }
    }

    /** Calls the listener's bean while the reload is destroying the others, as another thread could. */
    @RefreshScope
    static class Caller {
        private final Handler handler;

        Caller(Handler handler) {
            this.handler = handler;
        }

        @PreDestroy
        void close() {
            handler.handle();
        }
    }

    @Test
    void reloadAndRollback_keepTheInstanceUntilShutdown(CapturedOutput output) {
        sources.addAll(List.of(RefusalTest.Beans.class, Caller.class));
        ConfigurableApplicationContext context = startWith(Closing.class);
        List<Object> consumers = context.getBean(Broker.class).consumers;
        Closing listener = (Closing) consumers.get(0);

        reload(context, List.of("other=1"));
        reload(context, List.of("scoped=0"));

        assertThat(output).contains("configuration changed", "configuration refused");
        assertThat(listener.closes).hasValue(0);
        assertThat(consumers).hasSize(1);

        context.close();

        assertThat(listener.closes).hasValue(1);
    }

    static class OwnScope {
        @Bean
        static StandardScopeCache cache() {
            return new StandardScopeCache();
        }

        @Bean
        static org.springframework.cloud.context.scope.refresh.RefreshScope refreshScope(StandardScopeCache cache) {
            var scope = new org.springframework.cloud.context.scope.refresh.RefreshScope();
            scope.setScopeCache(cache);
            return scope;
        }

        @Bean
        @RefreshScope
        Handler settings() {
            return new Handler() {};
        }
    }

    @Test
    void applicationDefinesTheScope_keepsItsOwnCache() {
        ApplicationContext context = startWith(OwnScope.class);
        StandardScopeCache cache = context.getBean(StandardScopeCache.class);
        Object before = cache.get("scopedTarget.settings");

        reload(context, List.of("other=1"));
        context.getBean(Handler.class).handle();

        assertThat(before).isNotNull();
        assertThat(cache.get("scopedTarget.settings")).isNotNull().isNotSameAs(before);
    }

    static class UsedEarly {
        @Bean
        @RefreshScope
        static Handler settings() {
            return new Handler() {};
        }

        @Bean
        static BeanFactoryPostProcessor user() {
            return factory -> factory.registerSingleton("early", List.of(factory.getBean("scopedTarget.settings")));
        }
    }

    @Test
    void factoryPostProcessorUsesABean_scopeKeepsThatInstance() {
        ApplicationContext context = startWith(UsedEarly.class);

        assertThat(context.getBean("early")).isEqualTo(List.of(context.getBean("scopedTarget.settings")));
    }

    @Test
    void rollback_leavesOneConsumer(CapturedOutput output) {
        sources.add(RefusalTest.Beans.class);
        ApplicationContext context = startWith(OnMethod.class);

        reload(context, List.of("scoped=0"));

        assertThat(output).contains("configuration refused");
        assertThat(context.getBean(Broker.class).consumers).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(classes = {OnMethod.class, BehindInterface.class, Advised.class})
    void changeOfAUsedValue_asksForARestart(Class<?> source, CapturedOutput output) {
        sources.add(Bound.class);
        ApplicationContext context = startWith(source);
        reload(context, List.of("other=1"));

        reload(context, List.of("other=2", "greeting=hello", "queue=returns", "orders.size=2"));

        assertThat(output).containsPattern(RESTART + ".*: greeting, orders.size, queue\\R");
    }

    @Test
    void valueOfWrongType_isStillRefused(CapturedOutput output) {
        ApplicationContext context = startWith(Bound.class);
        reload(context, List.of("other=1"));

        reload(context, List.of("orders.size=many"));

        assertThat(output).contains("configuration refused", "orders.size in etcd key");
    }

    @Lazy
    @RefreshScope
    static class NeverUsed extends OnMethod {}

    /** Spring looks up the bean of a plain {@code @MessageMapping} for each message, as for WebSocket or RSocket. */
    @RefreshScope
    static class Controller implements Handler {
        @Value("${greeting:none}")
        String greeting = "";

        @MessageMapping("/orders")
        void onOrder() {}
    }

    @Test
    void beansWithoutAConsumer_needNoRestart(CapturedOutput output) {
        sources.add(NeverUsed.class);
        ApplicationContext context = startWith(Controller.class);

        reload(context, List.of("greeting=hello"));

        assertThat(context.getBean(Broker.class).consumers)
                .extracting("greeting")
                .containsExactly("none", "hello");
        assertThat(output).doesNotContain(RESTART);
    }

    @EnableScheduling
    static class WithJob {
        @Bean
        @RefreshScope
        Handler handler() {
            return new JobAndListener();
        }
    }

    static class JobAndListener extends OnMethod {
        @Scheduled(initialDelayString = "PT1H", fixedDelayString = "PT1H")
        void report() {}
    }

    @Test
    void listenerWithAJob_warnsAtStartupAndKeepsTheJob(CapturedOutput output) {
        ApplicationContext context = startWith(WithJob.class);
        assertThat(output).contains("bean handler has");

        reload(context, List.of("other=1"));

        assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                .hasSize(1);
        assertThat(output).containsOnlyOnce("bean handler has");
    }

    private ConfigurableApplicationContext startWith(Class<?> source) {
        sources.addAll(List.of(Broker.class, source));
        return startWith(List.of("other=0"));
    }
}
