package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.validation.constraints.Max;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.validation.annotation.Validated;

/** Tests how invalid or ineffective configuration changes are handled and logged. */
@Tag("slow")
class RefusalTest extends ApplicationFixture {
    @EnableConfigurationProperties(Quotas.class)
    static class Beans {
        @Value("${field:1}")
        int field;

        Beans(@Value("${argument:1}") int argument) {}

        @Value("#{${expression:1} + 1}")
        void setExpression(int value) {}

        @Scheduled(cron = "${cron:0 0 3 * * *}", zone = "${zone:UTC}")
        @Scheduled(fixedDelayString = "${delay:PT1H}")
        void job() {}

        @Bean
        @ConfigurationProperties("pool")
        Pool pool(@Value("${parameter:1}") int parameter) {
            return new Pool();
        }

        @Bean
        ApplicationListener<EnvironmentChangeEvent> listener(Environment environment) {
            return event -> {
                if (environment.containsProperty("feature")) {
                    throw new NoClassDefFoundError(SECRET);
                }
                if (event.getKeys().contains("interrupt")) {
                    Thread.currentThread().interrupt();
                }
            };
        }

        @Bean
        @RefreshScope
        Pool scoped(Environment environment) {
            Pool pool = new Pool();
            pool.setSize(environment.getProperty("scoped", Integer.class, 1));
            return pool;
        }
    }

    static class Pool {
        int size = 1;

        public void setSize(int size) {
            if (size < 1) {
                throw new IllegalArgumentException("too small");
            }
            this.size = size;
        }
    }

    @Validated
    @ConfigurationProperties("quotas")
    record Quotas(Map<String, @Max(100) Integer> teams) {}

    private ApplicationContext startBeans(String... more) {
        sources.addAll(List.of(Beans.class, SimpleMeterRegistry.class));
        return start(Stream.concat(
                        Stream.of(OPTIONAL_IMPORT, "spring.cloud.refresh.never-refreshable=pool"), Stream.of(more))
                .toArray(String[]::new));
    }

    @Test
    void valueThatFailsTheNextStart_isRefusedAndReloadGoesOn(CapturedOutput output) {
        ApplicationContext context = startBeans();
        for (List<String> change : List.of(
                List.of("logging/level/noisy", SECRET, "is not a valid"),
                List.of("spring/main/lazy-initialization", SECRET, "is not a valid boolean"),
                List.of("field", SECRET, "field is missing or is not a valid int"),
                List.of("field", "${missing}", "field is missing"),
                List.of("argument", SECRET, "argument is missing or"),
                List.of("parameter", SECRET, "parameter is missing or"),
                List.of("expression", SECRET, "expression is missing or"),
                List.of("cron", SECRET, ". cron is missing or is not a valid schedule"),
                List.of("cron", "", "not a valid schedule"),
                List.of("zone", "Europe/Munich", ". zone is missing or"),
                List.of("delay", SECRET, "not a valid schedule"),
                List.of("delay", "0", "not a valid schedule"),
                List.of("pool/size", SECRET, "pool.size in etcd key"),
                List.of("pool/size", "0", "pool.size in etcd key"),
                List.of("feature", "on", "NoClassDefFoundError"),
                List.of("all.yaml", "a: &a\n  b: *a", "a recursive alias"))) {
            assertThat(logOf(output, () -> etcd.kv().put("app/" + change.get(0), change.get(1))))
                    .contains("configuration refused", change.get(2));
            assertThat(states(context)).containsExactly("refused");
            assertThat(context.getEnvironment().getProperty(change.get(0).replace('/', '.')))
                    .isNull();
            logOf(output, () -> etcd.kv().delete("app/" + change.get(0)));
        }

        etcd.kv().put("app/shop/color", "red");

        await().until(context.getBean(Shop.class)::getColor, "red"::equals);
        await().until(() -> states(context), List.of("current")::equals);
    }

    @Test
    void placeholdersThatDouble_areRefusedUntilTheyAreGone(CapturedOutput output) {
        StringBuilder doubling = new StringBuilder("p0=\n");
        for (int i = 1; i <= 40; i++) {
            doubling.append("p%d=${p%d}${p%d}\n".formatted(i, i - 1, i - 1));
        }
        etcd.kv().put("app/unused.properties", doubling.toString());
        Shop shop = start(IMPORT).getBean(Shop.class);

        assertThat(logOf(output, () -> etcd.kv().put("app/shop/color", "red")))
                .contains("more than 10000 placeholders");
        etcd.kv().put("app/unused.properties", "p40=${p0:}");

        await().until(shop::getColor, "red"::equals);
    }

    @Test
    void failureOfARebinding_isForgottenAfterTheRollback(CapturedOutput output) {
        sources.add(Beans.class);
        ApplicationContext context = start(OPTIONAL_IMPORT);

        assertThat(logOf(output, () -> etcd.kv().put("app/pool/size", "0"))).contains("configuration refused");

        assertThat(context.getBean(ConfigurationPropertiesRebinder.class).getErrors())
                .isEmpty();
    }

    @Test
    void validChangeWithoutEffect_getsAWarning(CapturedOutput output) {
        Map.of("app/shop/limit", "1", "app/logging/level/noisy", "info").forEach(etcd.kv()::put);
        startBeans("shop.color=argument", "hosts=a");

        assertThat(logOf(
                        output,
                        () -> etcd.kv().transact(tx -> {
                            tx.put(
                                    "app/all.yaml",
                                    "{field: 2, delay: 5000, pool.size: 2, shop.color: red, shop.limit: 2, hosts: [b], free: 1}");
                            return tx.delete("app/logging/level/noisy");
                        })))
                .contains(
                        "injected into a bean without @RefreshScope: delay, field",
                        "never rebinds their bean: pool.size",
                        "overrides them: hosts[0] (commandLineArgs), shop.color (commandLineArgs), shop.limit (etcd:app/)");
        assertThat(logOf(output, () -> etcd.kv().put("app/shop/limit", "3"))).doesNotContain("WARN");
    }

    @Test
    void names_stayOnOneLineAndShowNoPastedKey(CapturedOutput output) {
        startBeans();
        for (String value : List.of("many", "500", "5")) {
            assertThat(logOf(
                            output,
                            () -> etcd.kv().put("app/all.yaml", "quotas.teams:\n  \"[a\\nsecond line]\": " + value)))
                    .contains("a.second line")
                    .doesNotContain("\nsecond line");
        }

        String pasted = "tls.key=-----BEGIN KEY-----\n%1$s\n%1$s2==\n%1$s3 and more\n".formatted(SECRET);
        assertThat(logOf(output, () -> etcd.kv().put("app/tls.properties", pasted)))
                .contains("tls.key and 3 not shown");
        assertThat(logOf(output, () -> etcd.kv().put("app/tls.yaml", "password: {" + SECRET + "}")))
                .contains(": 1 not shown");
        assertThat(logOf(output, () -> etcd.kv().delete("app/tls.properties"))).contains("tls.key and 3 not shown");
    }

    @Test
    void expressionThatCallsABean_isNotEvaluated(CapturedOutput output) {
        sources.add(OpenerUser.class);
        ApplicationContext context = start(OPTIONAL_IMPORT);

        assertThat(logOf(output, () -> etcd.kv().put("app/all.yaml", "{shop.color: purple, length: 6}")))
                .contains("configuration changed", "a bean without @RefreshScope: length");
        assertThat(context.getBean(Opener.class).calls).hasValue(2);
    }

    static class Opener {
        final AtomicInteger calls = new AtomicInteger();
        private final Shop shop;

        Opener(Shop shop) {
            this.shop = shop;
        }

        public String open(int length) {
            calls.incrementAndGet();
            return shop.getColor().substring(0, length);
        }
    }

    static class OpenerUser {
        @Value("#{@opener.open(${length:1})}")
        String byReference = "";

        @Value("is #{opener.open(${length:1})}")
        String byName = "";

        @Bean
        static Opener opener(Shop shop) {
            return new Opener(shop);
        }
    }

    @Test
    void refreshOfSpringCloudDuringACheck_bindsNoRefusedValue() throws InterruptedException {
        sources.addAll(List.of(CompletableFuture.class, WithSlowCheck.class));
        ApplicationContext context = start(OPTIONAL_IMPORT);
        etcd.kv().put("app/all.yaml", "{shop.color: red, slow.size: 1}");
        await().until(() -> context.getEnvironment().containsProperty("shop.color"));

        Thread refresh = new Thread(context.getBean(ContextRefresher.class)::refresh);
        refresh.start();
        await().until(() -> !refresh.isAlive() || refresh.getState() == Thread.State.BLOCKED);
        context.getBean(SlowCheck.class).end.complete(null);
        refresh.join();

        assertThat(context.getBean(Shop.class).getColor()).isEqualTo("none");
    }

    @EnableConfigurationProperties(SlowCheck.class)
    static class WithSlowCheck {}

    @ConfigurationProperties("slow")
    static class SlowCheck {
        @Autowired
        CompletableFuture<?> end = new CompletableFuture<>();

        public void setSize(int size) throws Exception {
            if (Thread.currentThread().getName().equals("etcd-config-watch")) {
                end.get(1, TimeUnit.MINUTES);
                throw new IllegalArgumentException("too small");
            }
        }
    }

    @Test
    void rollback_removesTheAddedKeys(CapturedOutput output) {
        etcd.kv().put("app/shop/color", "blue");
        ApplicationContext context = startBeans();

        String log = logOf(
                output,
                () -> etcd.kv()
                        .transact(tx -> tx.put("app/shop/color", "red")
                                .put("app/all.yaml", "{shop.limit: 5, logging.level.added: trace, scoped: 0}")));

        assertThat(context.getBean(Shop.class).getColor()).isEqualTo("blue");
        assertThat(LogFactory.getLog("added").isTraceEnabled()).isFalse();
        assertThat(context.getBean(Shop.class).getLimit()).isZero();
        assertThat(log).contains("configuration refused").doesNotContain("cannot roll back");
    }

    @Test
    void listenerThatInterruptsItsThread_doesNotEndTheReload(CapturedOutput output) {
        Shop shop = startBeans().getBean(Shop.class);
        logOf(output, () -> etcd.kv().put("app/interrupt", "on"));

        etcd.kv().put("app/shop/color", "red");

        await().until(shop::getColor, "red"::equals);
    }

    /** Makes a change, waits until it is applied or rejected, and returns the log output from that period. */
    private static String logOf(CapturedOutput output, Runnable change) {
        int from = output.length();
        change.run();
        return await().pollInterval(Duration.ofMillis(20))
                .until(
                        () -> output.getAll().substring(from),
                        log -> log.matches("(?s).*configuration (changed|refused|is valid).*\n"));
    }
}
