package dev.pinwheel.etcd.spring;

import static dev.pinwheel.etcd.spring.SingletonIdioms.CHECKED_SIZE;
import static dev.pinwheel.etcd.spring.SingletonIdioms.SIZE;
import static dev.pinwheel.etcd.spring.SingletonIdioms.checked;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spring.SingletonIdioms.Options;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.Task;
import reactor.core.publisher.Mono;

/** The idioms of {@code @Scheduled} jobs. After startup, a job only becomes due when the test says so. */
final class JobIdioms {
    private static final String DAY = "PT24H";

    static final List<Idiom> ALL = List.of(
            job(
                    "polling",
                    Polling.class,
                    runs -> runs.fireAndRead("polling"),
                    "delay=PT2H|delay=PT3H|delay=|delay=often|delay=0",
                    "size=2|size=101"),
            job(
                    "nightly",
                    Nightly.class,
                    runs -> runs.fireAndRead("nightly"),
                    "cron=0 0 4 29 2 *|cron=-|cron=|cron=0 4 * * *"),
            job("advised", Advised.class, runs -> runs.fireAndRead("advised"), CHECKED_SIZE),
            job("rebound", Rebound.class, runs -> runs.fireAndRead("rebound"), SIZE),
            job("daily", Daily.class, runs -> runs.count("daily"), CHECKED_SIZE),
            job("reactive", Reactive.class, runs -> runs.count("reactive"), CHECKED_SIZE),
            job("endless", Endless.class, runs -> Map.of("streams", runs.awaitFirst("endless")), CHECKED_SIZE),
            job("busy", Busy.class, Runs::timeliness, SIZE));

    private JobIdioms() {}

    private static Idiom job(
            String name, Class<?> bean, Function<Runs, Map<String, Object>> reader, String... settings) {
        return Idiom.of(name, List.of(bean, Runs.class), app -> reader.apply(app.getBean(Runs.class)), settings);
    }

    /** Records the size that each run has seen. A job's method has the name of its idiom. */
    static class Runs {
        private final Map<String, List<Integer>> sizes = new ConcurrentHashMap<>();
        private final AtomicInteger due = new AtomicInteger();
        private final AtomicInteger missed = new AtomicInteger();
        private final ApplicationContext app;

        Runs(ApplicationContext app) {
            this.app = app;
        }

        List<Integer> of(String job) {
            return sizes.computeIfAbsent(job, _ -> new CopyOnWriteArrayList<>());
        }

        private List<Task> timers(String job) {
            return app.getBean(ScheduledTaskHolder.class).getScheduledTasks().stream()
                    .map(ScheduledTask::getTask)
                    .filter(task -> task.toString().endsWith("." + job))
                    .toList();
        }

        /** Does what the scheduler does when the job is due, and waits for it. */
        void fire(String job) {
            timers(job).forEach(task -> runOnScheduler(task.getRunnable()));
        }

        private void runOnScheduler(Runnable run) {
            TaskScheduler scheduler = app.getBean("taskScheduler", TaskScheduler.class);
            CompletableFuture.runAsync(run, task -> {
                        var _ = scheduler.schedule(task, Instant.now());
                    })
                    .join();
        }

        Map<String, Object> fireAndRead(String job) {
            of(job).clear();
            fire(job);
            return Map.of(
                    "runs",
                    of(job),
                    "timers",
                    timers(job).stream().map(Runs::describe).toList());
        }

        private static Object describe(Task task) {
            return switch (task) {
                case CronTask cron -> cron.getExpression();
                case IntervalTask interval -> interval.getIntervalDuration();
                default -> "once";
            };
        }

        List<Integer> awaitFirst(String job) {
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> !of(job).isEmpty());
            return of(job);
        }

        Map<String, Object> count(String job) {
            runOnScheduler(() -> {}); // A repeated run would have been due before this one.
            return Map.of("runs", awaitFirst(job).size(), "timers", timers(job).size());
        }

        /** Makes the job due, and notes whether it has run right away. */
        void needRunOf(String job) {
            int before = of(job).size();
            due.incrementAndGet();
            fire(job);
            if (of(job).size() == before) {
                missed.incrementAndGet();
            }
        }

        Map<String, Object> timeliness() {
            int onTime = due.get() - missed.get();
            return Map.of(
                    "missed runs",
                    missed,
                    "late runs",
                    of("refill").size() + of("flush").size() - onTime);
        }
    }

    static class Job {
        final Runs runs;
        final int size;

        Job(Runs runs, int size) {
            this.runs = runs;
            this.size = checked(size);
        }
    }

    @RefreshScope
    static class Polling extends Job {
        Polling(Runs runs, @Value("${polling.size:1}") int size) {
            super(runs, size);
        }

        @Scheduled(initialDelayString = DAY, fixedDelayString = "${polling.delay:PT1H}")
        void polling() {
            runs.of("polling").add(size);
        }
    }

    @RefreshScope
    static class Nightly extends Job {
        Nightly(Runs runs) {
            super(runs, 1);
        }

        @Scheduled(cron = "${nightly.cron:0 0 3 29 2 *}")
        void nightly() {
            runs.of("nightly").add(size);
        }
    }

    @EnableAsync(proxyTargetClass = true)
    static class Advised {
        @Bean
        Executor sameThread() {
            return Runnable::run;
        }

        @Bean
        @RefreshScope
        AdvisedJob advisedJob(Runs runs, @Value("${advised.size:1}") int size) {
            return new AdvisedJob(runs, size);
        }
    }

    static class AdvisedJob extends Job {
        AdvisedJob(Runs runs, int size) {
            super(runs, size);
        }

        @Async("sameThread")
        @Scheduled(initialDelayString = DAY, fixedDelayString = DAY)
        public void advised() {
            runs.of("advised").add(size);
        }
    }

    @ConfigurationProperties("rebound")
    static class Rebound extends Options {
        private final Runs runs;

        @Autowired
        Rebound(Runs runs) {
            this.runs = runs;
        }

        @Scheduled(initialDelayString = DAY, fixedDelayString = DAY)
        void rebound() {
            runs.of("rebound").add(getSize());
        }
    }

    @RefreshScope
    static class Daily extends Job {
        Daily(Runs runs, @Value("${daily.size:1}") int size) {
            super(runs, size);
        }

        @Scheduled(fixedRateString = DAY)
        void daily() {
            runs.of("daily").add(size);
        }
    }

    @RefreshScope
    static class Reactive extends Job {
        Reactive(Runs runs, @Value("${reactive.size:1}") int size) {
            super(runs, size);
        }

        @Scheduled(fixedRateString = DAY)
        Mono<Void> reactive() {
            return Mono.fromRunnable(() -> runs.of("reactive").add(size));
        }
    }

    @RefreshScope
    static class Endless extends Job {
        Endless(Runs runs, @Value("${endless.size:1}") int size) {
            super(runs, size);
        }

        @Scheduled(fixedDelayString = DAY)
        Mono<Void> endless() {
            List<Integer> open = runs.of("endless");
            return Mono.<Void>never()
                    .doOnRequest(_ -> open.add(size))
                    .doOnCancel(() -> open.remove(Integer.valueOf(size)));
        }
    }

    /** Has a call in progress during each reload, which needs a run of a singleton's job and one of its own bean's. */
    static class Busy {
        private final Runs runs;
        private final Partner partner;

        Busy(Runs runs, Partner partner) {
            this.runs = runs;
            this.partner = partner;
        }

        @Bean
        @RefreshScope
        static Partner partner(Runs runs, @Value("${busy.size:1}") int size) {
            return new Partner(runs, size);
        }

        @Scheduled(initialDelayString = DAY, fixedRateString = DAY)
        void refill() {
            runs.of("refill").add(1);
        }

        @EventListener(EnvironmentChangeEvent.class)
        void onChange() {
            CompletableFuture<Boolean> hasEntered = new CompletableFuture<>();
            Thread.ofPlatform().name("caller").daemon().start(() -> partner.call(hasEntered));
            hasEntered
                    .orTimeout(ApplicationFixture.LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }

    static class Partner extends Job {
        Partner(Runs runs, int size) {
            super(runs, size);
        }

        public void call(CompletableFuture<Boolean> hasEntered) {
            hasEntered.complete(true);
            runs.needRunOf("refill");
            runs.needRunOf("flush");
        }

        @Scheduled(initialDelayString = DAY, fixedRateString = DAY)
        void flush() {
            runs.of("flush").add(size);
        }
    }
}
