package dev.pinwheel.etcd.spring;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.validation.constraints.Min;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.util.Assert;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

/** The idioms of beans without {@code @RefreshScope}. */
final class SingletonIdioms {
    static final String SIZE = "size=2|size=3|size=|size=many";

    /** Passes the type check, so that only a bean can reject it. */
    static final int TOO_LARGE = 101;

    static final String CHECKED_SIZE = SIZE + "|size=" + TOO_LARGE;

    /**
     * The local file underneath the content. Boot never binds a bean without a default constructor again if its prefix
     * had no property at startup, whatever the source, so those beans get one here.
     */
    static final List<String> LOCAL_DEFAULTS =
            List.of("layered.timeout=${TIMEOUT_OF_LAYERED:}", "quota.size=4", "rebound.size=4");

    private static final String TIMEOUT = "timeout=5s|timeout=2m|timeout=|timeout=soon";
    private static final String KEYS = "keys.north_shop=revoked|keys.north-shop=valid|keys.south=other";
    private static final String CONSTRAINED = "size=2|size=3|size=|size=0";

    static final List<Idiom> ALL = List.of(
            options("plain", Plain.class, TIMEOUT, "hosts=a,b|hosts[0]=c|hosts="),
            options("respelled", Respelled.class, SIZE, KEYS),
            options("named", Named.class, SIZE, "default=admin|default=owner|default="),
            options("resource", WithResource.class, SIZE, "rules=file:lax.txt|rules=file:strict.txt"),
            options(
                    "fallback",
                    WithFallback.class,
                    "read-timeout=9s|read-timeout=1m|read-timeout=|read-timeout=x",
                    "timeout=5s"),
            options("derived", Derived.class, CHECKED_SIZE),
            options("filled", Filled.class, SIZE),
            options("announced", Announced.class, SIZE, KEYS),
            fromMethod("layered", Layered.class, TIMEOUT),
            fromMethod("coded", Coded.class, SIZE, KEYS),
            Idiom.of(
                    "limits",
                    List.of(LimitsFromMethod.class, Validation.class),
                    app -> app.getBean("limits", Limits.class).read(),
                    CONSTRAINED),
            Idiom.of(
                    "quota",
                    List.of(Quota.class, Validation.class),
                    app -> app.getBean(Quota.class).read(),
                    CONSTRAINED),
            Idiom.of(
                    "workers",
                    List.of(Workers.class),
                    app -> app.getBean(Workers.class).read(app),
                    "core-pool-size=2|core-pool-size=3|core-pool-size=|core-pool-size=four"),
            Idiom.of(
                    "record",
                    List.of(WithRecord.class),
                    app -> Map.of("size", app.getBean(AsRecord.class).size()),
                    SIZE),
            Idiom.of(
                    "injected", List.of(Injected.class), app -> Map.of("size", app.getBean(Injected.class).size), SIZE),
            Idiom.of(
                    "blind",
                    List.of(WithoutGetter.class),
                    app -> Map.of("size", app.getBean(WithoutGetter.class).size),
                    SIZE),
            Idiom.of(
                    "region",
                    List.of(Region.class, Storage.class),
                    app -> Map.of("bucket", app.getBean(Storage.class).bucket),
                    SIZE));

    private SingletonIdioms() {}

    private static Idiom options(String name, Class<? extends Options> type, String... settings) {
        return Idiom.of(name, List.of(type), app -> app.getBean(type).read(), settings);
    }

    private static Idiom fromMethod(String name, Class<?> source, String... settings) {
        return Idiom.of(
                name, List.of(source), app -> app.getBean(name, Options.class).read(), settings);
    }

    static int checked(int size) {
        Assert.state(size < TOO_LARGE, "the size is too large");
        return size;
    }

    static class Options {
        private final Map<String, String> keys = new TreeMap<>();
        private int size = 1;
        private Duration timeout = Duration.ofSeconds(1);
        private List<String> hosts = new ArrayList<>(List.of("localhost"));

        public Map<String, String> getKeys() {
            return keys;
        }

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        public Duration getTimeout() {
            return timeout;
        }

        public void setTimeout(Duration timeout) {
            this.timeout = timeout;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }

        Map<String, Object> read() {
            return Map.of("size", size, "timeout", timeout, "hosts", hosts, "keys", keys);
        }
    }

    @ConfigurationProperties("plain")
    static class Plain extends Options {}

    @ConfigurationProperties("respelled")
    static class Respelled extends Options {}

    @ConfigurationProperties("named")
    static class Named extends Options {
        @Name("default")
        private String defaultRole = "guest";

        public String getDefaultRole() {
            return defaultRole;
        }

        public void setDefaultRole(String defaultRole) {
            this.defaultRole = defaultRole;
        }

        @Override
        Map<String, Object> read() {
            return Map.of("size", getSize(), "role", defaultRole);
        }
    }

    @ConfigurationProperties("resource")
    static class WithResource extends Options {
        private Resource rules = new ClassPathResource("default.txt");

        public Resource getRules() {
            return rules;
        }

        public void setRules(Resource rules) {
            this.rules = rules;
        }

        @Override
        Map<String, Object> read() {
            return Map.of("size", getSize(), "rules", rules);
        }
    }

    @ConfigurationProperties("fallback")
    static class WithFallback extends Options {
        private @Nullable Duration readTimeout;

        public Duration getReadTimeout() {
            return Objects.requireNonNullElse(readTimeout, getTimeout());
        }

        public void setReadTimeout(@Nullable Duration readTimeout) {
            this.readTimeout = readTimeout;
        }

        @Override
        Map<String, Object> read() {
            return Map.of("read timeout", getReadTimeout());
        }
    }

    @ConfigurationProperties("derived")
    static class Derived extends Options {
        private int capacity;

        @PostConstruct
        void derive() {
            capacity = 2 * checked(getSize());
        }

        @Override
        Map<String, Object> read() {
            return Map.of("size", getSize(), "capacity", capacity);
        }
    }

    @ConfigurationProperties("filled")
    static class Filled extends Options {
        private int capacity;

        @PostConstruct
        void fillIn() {
            if (capacity == 0) {
                capacity = 2 * getSize();
            }
        }

        @Override
        Map<String, Object> read() {
            return Map.of("size", getSize(), "capacity", capacity);
        }
    }

    @ConfigurationProperties("announced")
    static class Announced extends Options {
        private boolean hasAnnounced;

        /** The first call stands for code that adds an entry at startup. */
        @Override
        Map<String, Object> read() {
            if (!hasAnnounced) {
                hasAnnounced = true;
                getKeys().put("port", "9090");
            }
            Map<String, String> configured = new TreeMap<>(getKeys());
            boolean hasEntry = configured.remove("port") != null;
            return Map.of("size", getSize(), "keys", configured, "entry from code", hasEntry);
        }
    }

    static class Layered {
        @Bean
        @ConfigurationProperties("layered")
        Options layered() {
            return new Options();
        }
    }

    static class Coded {
        @Bean
        @ConfigurationProperties("coded")
        Options coded() {
            Options options = new Options();
            options.setSize(9);
            options.setTimeout(Duration.ofSeconds(30));
            return options;
        }
    }

    static class Validation {
        @Bean
        static LocalValidatorFactoryBean validator() {
            return new LocalValidatorFactoryBean();
        }
    }

    static class Limits {
        @Min(1)
        private int size = 1;

        private boolean wasInvalid;

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
            wasInvalid |= size < 1;
        }

        Map<String, Object> read() {
            return Map.of("size", size, "has had an invalid size", wasInvalid);
        }
    }

    static class LimitsFromMethod {
        @Bean
        @Validated
        @ConfigurationProperties("limits")
        Limits limits() {
            return new Limits();
        }
    }

    /** Has no default constructor. */
    @Validated
    @ConfigurationProperties("quota")
    static class Quota extends Limits {
        @Autowired
        Quota(Environment environment) {}
    }

    /** Keeps tasks waiting in a pool from one observation to the next. */
    static class Workers {
        private static final int TASKS = 5;

        private final List<Future<?>> tasks = new ArrayList<>();
        private volatile CountDownLatch mayEnd = new CountDownLatch(0);
        private int lost;

        @Bean
        @ConfigurationProperties("workers")
        static ThreadPoolTaskExecutor workers() {
            return new ThreadPoolTaskExecutor();
        }

        @PreDestroy
        @EventListener(ContextClosedEvent.class)
        void release() {
            mayEnd.countDown();
        }

        Map<String, Object> read(ApplicationContext app) {
            release();
            lost += (int) tasks.stream().filter(Workers::isLost).count();
            tasks.clear();
            ThreadPoolTaskExecutor pool = app.getBean("workers", ThreadPoolTaskExecutor.class);
            CountDownLatch next = new CountDownLatch(1);
            mayEnd = next;
            for (int i = 0; i < TASKS; i++) {
                tasks.add(pool.submit(() -> {
                    next.await();
                    return true;
                }));
            }
            return Map.of("size", pool.getCorePoolSize(), "lost tasks", lost);
        }

        private static boolean isLost(Future<?> task) {
            try {
                task.get();
                return false;
            } catch (CancellationException | ExecutionException _) {
                return true;
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    @ConfigurationProperties("record")
    record AsRecord(@DefaultValue("1") int size) {}

    @EnableConfigurationProperties(AsRecord.class)
    static class WithRecord {}

    static class Injected {
        @Value("${injected.size:1}")
        int size;
    }

    @ConfigurationProperties("blind")
    static class WithoutGetter {
        private int size = 1;

        public void setSize(int size) {
            this.size = size;
        }
    }

    @ConfigurationProperties("region")
    static class Region extends Options {}

    @ConfigurationProperties("storage")
    static class Storage {
        private final Region region;
        private String bucket = "";

        @Autowired
        Storage(Region region) {
            this.region = region;
        }

        @PostConstruct
        void derive() {
            bucket = "files-" + region.getSize();
        }
    }
}
