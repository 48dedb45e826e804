package dev.pinwheel.etcd.spring;

import jakarta.annotation.PostConstruct;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;

/**
 * An application with every kind of refresh-scoped job bean. Its jobs run only when a test calls
 * {@link #scheduledJobs}.
 */
@EnableAsync
@EnableScheduling
@EnableAutoConfiguration
@EnableTransactionManagement
@EnableConfigurationProperties(ApplicationFixture.Shop.class)
class JobApplication {
    static final int BAD_FOR_DEPENDENCY = -1;
    static final int BAD_FOR_JOB = -2;
    private static final long NEVER = Integer.MAX_VALUE;

    final AtomicBoolean jobFailsOnce = new AtomicBoolean();
    final AtomicBoolean dependencyFailsOnce = new AtomicBoolean();

    /** A one-shot hook that runs in the {@code @PostConstruct} method of the next job bean to be created. */
    final AtomicReference<Runnable> onNextCreation = new AtomicReference<>(() -> {});

    private final AtomicReference<String> lastRun = new AtomicReference<>("");

    /** Runs each scheduled job once, and returns a line per job with its name, injected values and delay. */
    List<String> scheduledJobs(ApplicationContext context) {
        List<String> jobs = new ArrayList<>();
        for (ScheduledTask scheduled :
                context.getBean(ScheduledTaskHolder.class).getScheduledTasks()) {
            IntervalTask task = (IntervalTask) scheduled.getTask();
            task.getRunnable().run();
            jobs.add(lastRun.getAndSet("") + " " + task.getIntervalDuration().toMillis());
        }
        return jobs;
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

    static class Database {
        public void connect() {}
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
        Assert.state(!jobFailsOnce.getAndSet(false) && days != BAD_FOR_JOB, "cannot prepare the job");
        database.connect();
        return new PlainJob("fragile");
    }

    @Bean
    @RefreshScope
    Database database(@Value("${days}") int days, @Value("${site}") int site) {
        boolean isValid = days != BAD_FOR_DEPENDENCY && site != BAD_FOR_DEPENDENCY;
        Assert.state(!dependencyFailsOnce.getAndSet(false) && isValid, "cannot connect");
        return new Database();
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
