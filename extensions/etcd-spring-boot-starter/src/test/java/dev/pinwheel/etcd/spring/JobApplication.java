package dev.pinwheel.etcd.spring;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;

/**
 * An application with every kind of refresh-scoped job bean, and with beans and listeners that depend on servers. Its
 * fixed-delay jobs run only when a test calls {@link #scheduledJobs}.
 */
@EnableAsync
@EnableScheduling
@EnableAutoConfiguration
@EnableTransactionManagement
@EnableConfigurationProperties({ApplicationFixture.Shop.class, JobApplication.Archive.class})
class JobApplication {
    static final int BAD_FOR_DEPENDENCY = -1;
    static final int BAD_FOR_JOB = -2;
    static final int BAD_FOR_SHARED_FIELD = -3;
    private static final long NEVER = Integer.MAX_VALUE;

    final AtomicBoolean jobFailsOnce = new AtomicBoolean();
    final AtomicBoolean dependencyFailsOnce = new AtomicBoolean();
    volatile boolean hasFailedOnce;

    final Server databaseServer = new Server();
    final Server cacheServer = new Server();
    final AtomicInteger dailyRuns = new AtomicInteger();
    final AtomicInteger polls = new AtomicInteger();
    final AtomicInteger mostPollsAtOnce = new AtomicInteger();
    private final AtomicInteger runningPolls = new AtomicInteger();
    final AtomicInteger scopeRefreshes = new AtomicInteger();
    final Set<Integer> daysOfAllJobs = ConcurrentHashMap.newKeySet();
    final List<Orders> consumers = new CopyOnWriteArrayList<>();

    /** Receives the value of {@code days} whenever the cache bean is about to connect. */
    volatile IntConsumer beforeCacheConnects = _ -> {};

    volatile boolean listenerNeedsCache;

    /** Stands in for a static field that one bean sets and the next one reads. */
    volatile int sharedDays;

    final AtomicInteger sharedFieldRejections = new AtomicInteger();

    /** A one-shot hook that runs in the {@code @PostConstruct} method of the next job bean to be created. */
    final AtomicReference<Runnable> onNextCreation = new AtomicReference<>(() -> {});

    private final AtomicReference<String> lastRun = new AtomicReference<>("");

    /** Runs each fixed-delay job once, and returns a line per job with its name, injected values and delay. */
    List<String> scheduledJobs(ApplicationContext context) {
        List<String> jobs = new ArrayList<>();
        for (ScheduledTask scheduled :
                context.getBean(ScheduledTaskHolder.class).getScheduledTasks()) {
            IntervalTask task = (IntervalTask) scheduled.getTask();
            if (task instanceof FixedDelayTask) {
                task.getRunnable().run();
                jobs.add(
                        lastRun.getAndSet("") + " " + task.getIntervalDuration().toMillis());
            }
        }
        return jobs;
    }

    private boolean fires(AtomicBoolean fault) {
        if (!fault.getAndSet(false)) {
            return false;
        }
        hasFailedOnce = true;
        return true;
    }

    /** The watchdog's thread only exists during a reload or a retry. */
    static boolean isReloading() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("etcd-config-watchdog"));
    }

    class Job {
        private final String name;

        @Value("${days}")
        int days;

        @Value("${site}")
        int site;

        Job(String name) {
            this.name = name;
        }

        @PostConstruct
        void onCreated() {
            daysOfAllJobs.add(days);
            onNextCreation.getAndSet(() -> {}).run();
        }

        void report(String suffix) {
            lastRun.set(name + suffix + " " + days + " " + site);
        }
    }

    class PlainJob extends Job implements Runnable {
        PlainJob(String name) {
            super(name);
        }

        @Override
        @Scheduled(initialDelay = NEVER, fixedDelayString = "${delay}")
        public void run() {
            report("");
        }
    }

    class ClassProxiedJob extends Job {
        ClassProxiedJob(String name) {
            super(name);
        }

        @Async("sameThread")
        @Scheduled(initialDelay = NEVER, fixedDelayString = "${delay}")
        public void run() {
            report("");
        }
    }

    class JdkProxiedJob extends Job implements Runnable {
        JdkProxiedJob() {
            super("jdkProxied");
        }

        @Override
        @Transactional
        @Scheduled(initialDelay = NEVER, fixedDelayString = "${delay}")
        public void run() {
            report("");
        }
    }

    @Transactional
    class TwoJobs extends Job {
        TwoJobs() {
            super("two");
        }

        @Scheduled(initialDelay = NEVER, fixedDelayString = "${two.first}")
        public void first() {
            report(".first");
        }

        @Scheduled(initialDelay = NEVER, fixedDelayString = "${two.second}")
        public void second() {
            report(".second");
        }
    }

    /** Its first job is due once, at startup. No reload may run it again. */
    class DailyJob {
        @Scheduled(fixedRate = NEVER)
        public void run() {
            dailyRuns.incrementAndGet();
        }

        /** Runs nearly all the time, so that a second copy or a late run would overlap it. */
        @Scheduled(fixedRate = 25)
        public void poll() {
            polls.incrementAndGet();
            mostPollsAtOnce.accumulateAndGet(runningPolls.incrementAndGet(), Math::max);
            LockSupport.parkNanos(Duration.ofMillis(15).toNanos());
            runningPolls.decrementAndGet();
        }
    }

    static class Server {
        private boolean isDown;

        synchronized void connect() {
            Assert.state(!isDown, "the server is down");
        }

        synchronized void stop() {
            isDown = true;
        }

        /**
         * Ends the outage and returns true, unless a reload is running. If an outage ends between a reload and its
         * rollback, it looks just like a bad value.
         */
        synchronized boolean tryToStart() {
            isDown = isDown && isReloading();
            return !isDown;
        }

        synchronized void start() {
            isDown = false;
        }
    }

    static class Database {
        public void connect() {}
    }

    static class Cache {
        public void clear() {}
    }

    static class FieldUser {}

    @ConfigurationProperties("archive")
    static class Archive {
        volatile String days = "";
        private final Map<String, String> keys = new ConcurrentHashMap<>();

        public Map<String, String> getKeys() {
            return keys;
        }

        public void setDays(String days) {
            this.days = days;
        }
    }

    /** Runs before the beans are rebound and before the other listeners, so that a failure can affect them all. */
    class Evictor {
        private final Cache cache;
        private final Environment environment;
        volatile String days;

        Evictor(Cache cache, Environment environment) {
            this.cache = cache;
            this.environment = environment;
            days = environment.getRequiredProperty("days");
        }

        @Order(0)
        @EventListener(EnvironmentChangeEvent.class)
        void onChange() {
            if (listenerNeedsCache) {
                cache.clear();
            }
            days = environment.getRequiredProperty("days");
        }
    }

    static class LaterListener implements ApplicationListener<EnvironmentChangeEvent> {
        private final Environment environment;
        volatile String days;

        LaterListener(Environment environment) {
            this.environment = environment;
            days = environment.getRequiredProperty("days");
        }

        @Override
        public void onApplicationEvent(EnvironmentChangeEvent event) {
            days = environment.getRequiredProperty("days");
        }
    }

    @MessageMapping
    @Retention(RetentionPolicy.RUNTIME)
    @interface QueueListener {}

    class Orders {
        volatile boolean isDestroyed;

        @PostConstruct
        void subscribe() {
            consumers.add(this);
        }

        @QueueListener
        void onOrder() {}

        @PreDestroy
        void close() {
            isDestroyed = true;
        }
    }

    @EventListener(RefreshScopeRefreshedEvent.class)
    void onScopeRefreshed() {
        scopeRefreshes.incrementAndGet();
    }

    @Bean
    @RefreshScope
    PlainJob plain() {
        return new PlainJob("plain");
    }

    @Bean
    @RefreshScope
    ClassProxiedJob classProxied() {
        return new ClassProxiedJob("classProxied");
    }

    @Bean
    @RefreshScope(proxyMode = ScopedProxyMode.INTERFACES)
    Runnable jdkProxied() {
        return new JdkProxiedJob();
    }

    @Bean
    @RefreshScope
    DailyJob daily() {
        return new DailyJob();
    }

    @Bean
    @RefreshScope
    TwoJobs two() {
        return new TwoJobs();
    }

    @Bean
    @Lazy
    @RefreshScope
    ClassProxiedJob lazy() {
        return new ClassProxiedJob("lazy");
    }

    @Bean
    @Lazy
    @RefreshScope
    PlainJob neverUsed() {
        return new PlainJob("neverUsed");
    }

    @Bean
    @RefreshScope
    @Nullable
    Runnable optional(@Value("${enabled:false}") boolean isEnabled) {
        return isEnabled ? new PlainJob("optional") : null;
    }

    @Bean
    @RefreshScope
    Runnable fragile(Database database, @Value("${days}") int days) {
        Assert.state(!fires(jobFailsOnce) && days != BAD_FOR_JOB, "cannot prepare the job");
        database.connect();
        return new PlainJob("fragile");
    }

    @Bean
    @RefreshScope
    Database database(@Value("${days}") int days, @Value("${site}") int site) {
        boolean isValid = days != BAD_FOR_DEPENDENCY && site != BAD_FOR_DEPENDENCY;
        Assert.state(!fires(dependencyFailsOnce) && isValid, "cannot connect");
        databaseServer.connect();
        return new Database();
    }

    @Bean
    @RefreshScope
    Cache cache(@Value("${days}") int days) {
        beforeCacheConnects.accept(days);
        cacheServer.connect();
        return new Cache();
    }

    @Bean
    Evictor evictor(Cache cache, Environment environment) {
        return new Evictor(cache, environment);
    }

    @Bean
    LaterListener laterListener(Environment environment) {
        return new LaterListener(environment);
    }

    @Bean
    @RefreshScope
    FieldUser sharedFieldWriter(@Value("${days}") int days) {
        sharedDays = days;
        return new FieldUser();
    }

    @Bean
    @RefreshScope
    FieldUser sharedFieldReader() {
        if (sharedDays == BAD_FOR_SHARED_FIELD) {
            sharedFieldRejections.incrementAndGet();
            throw new IllegalStateException("cannot use the shared field");
        }
        return new FieldUser();
    }

    @Bean
    @RefreshScope
    Orders orders() {
        return new Orders();
    }

    @Bean
    Executor sameThread() {
        return Runnable::run;
    }

    @Bean
    PseudoTransactionManager transactionManager() {
        return new PseudoTransactionManager();
    }
}
