package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spring.internal.reload.WaitingRefresh;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.cloud.endpoint.RefreshEndpoint;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.Assert;
import reactor.core.publisher.Mono;

/** Checks that a reload neither delays nor repeats a job's run, for reactive jobs and unusual schedules too. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // Spring injects the fields of the beans, and each test starts the context.
class JobRunsTest extends ApplicationFixture {
    private static final String YEARLY = "0 0 0 29 2 *";
    private static final Duration QUIET = Duration.ofMillis(200);

    private ConfigurableApplicationContext context;
    private Runs runs;

    @EnableScheduling
    static class Runs {
        final List<String> seen = new CopyOnWriteArrayList<>();
        final AtomicReference<Runnable> duringReload = new AtomicReference<>(() -> {});
        final AtomicReference<Runnable> duringCreation = new AtomicReference<>(() -> {});

        @Autowired
        Environment environment;

        void record() {
            seen.add(environment.getProperty("days"));
        }

        @EventListener(RefreshScopeRefreshedEvent.class)
        void onRefresh() {
            CompletableFuture.runAsync(duringReload.getAndSet(() -> {})).join();
        }

        @Bean
        @RefreshScope
        Settings validator(@Value("${days}") int days) {
            Assert.state(days > 0, "days must be positive");
            return new Settings();
        }
    }

    static class Job {
        @Autowired
        Runs runs;
    }

    static class Reactive extends Job {
        @Scheduled(cron = YEARLY)
        Mono<Void> run() {
            Assert.state(!"13".equals(runs.environment.getProperty("days")), "cannot build the publisher");
            return Mono.fromRunnable(runs::record);
        }
    }

    @RefreshScope
    static class RefreshedReactive extends Reactive {}

    @ConfigurationProperties("job")
    static class ReboundReactive extends Reactive {}

    @ParameterizedTest
    @ValueSource(classes = {Reactive.class, RefreshedReactive.class})
    void reactiveRunIsDueDuringARefusedChange_happensAtOnceAndIsNotRepeated(Class<?> job) {
        startWith(job);
        runs.duringReload.set(fireAll());

        assertThat(change("days", "0")).isEqualTo(409);

        awaitRuns("0");
    }

    @Test
    void singletonWithAReactiveJobIsRebound_keepsTheJob() {
        startWith(ReboundReactive.class);

        assertThat(change("job/limit", "1")).isEqualTo(200);

        fireAll().run();
        awaitRuns("30");
    }

    @Test
    void reactiveMethodRejectsAChange_keepsTheOldValueAndTheJob() {
        startWith(RefreshedReactive.class);

        assertThat(change("days", "13")).isEqualTo(409);

        fireAll().run();
        awaitRuns("30");
    }

    static class Endless extends Job {
        @Scheduled(fixedDelayString = "PT1H")
        Mono<Void> run() {
            return Mono.<Void>never().doOnRequest(_ -> runs.record()).doOnCancel(() -> runs.seen.add("cancelled"));
        }
    }

    @RefreshScope
    static class RefreshedEndless extends Endless {
        @Value("${days}")
        int days;
    }

    @Test
    void endlessPublisher_isCancelledByAChangeAndByClosing() {
        startWith(RefreshedEndless.class);
        awaitRuns("30");

        etcd.kv().put("app/days", "20");
        context.publishEvent(new EnvironmentChangeEvent(Set.of()));

        awaitRuns("30", "cancelled", "20");
        context.close();
        awaitRuns("30", "cancelled", "20", "cancelled");
    }

    @RefreshScope
    static class EndlessWithoutTheProperty extends Endless {}

    @RefreshScope
    static class EndlessAtAFixedRate extends Job {
        @Value("${days}")
        int days;

        @Scheduled(fixedRateString = "PT1H")
        Mono<Void> run() {
            return Mono.<Void>never().doOnRequest(_ -> runs.record()).doOnCancel(() -> runs.seen.add("cancelled"));
        }
    }

    @Test
    void endlessPublisherAtAFixedRate_isReplacedByTheNextRunOfANewInstance() {
        startWith(EndlessAtAFixedRate.class);
        awaitRuns("30");
        assertThat(change("days", "20")).isEqualTo(200);

        fireAll().run();

        awaitRuns("30", "cancelled", "20");
        context.close();
        awaitRuns("30", "cancelled", "20", "cancelled");
    }

    @RefreshScope
    static class EndlessLater extends Job {
        @Value("${days}")
        int days;

        @Scheduled(initialDelayString = "PT1H", fixedDelayString = "PT1H")
        Mono<Void> run() {
            return Mono.<Void>never().doOnRequest(_ -> runs.record()).doOnCancel(() -> runs.seen.add("cancelled"));
        }
    }

    @Test
    void endlessPublisherStartsDuringARefusedChange_losesTheRefusedValue() {
        startWith(EndlessLater.class);
        runs.duringReload.set(() -> {
            Thread.ofPlatform().name("due").daemon().start(fireAll());
            awaitRuns("0");
        });

        assertThat(change("days", "0")).isEqualTo(409);

        awaitRuns("0", "cancelled");
        assertThat(tasks()).hasSize(1);
    }

    @RefreshScope
    static class ReactiveCron extends Job {
        @Scheduled(cron = "${cron:" + YEARLY + "}")
        Mono<Void> run() {
            return Mono.fromRunnable(runs::record);
        }
    }

    @Test
    void reactiveRunIsDueWhileItsScheduleChanges_jobKeepsWorking() {
        startWith(ReactiveCron.class);
        runs.duringReload.set(fireAll());
        etcd.kv().put("app/cron", "0 0 1 29 2 *");
        ReflectionTestUtils.invokeMethod(context.getBean("etcdConfigWatch"), "refresh"); // Keeps the instance.

        fireAll().run();

        awaitRuns("30", "30");
    }

    @ParameterizedTest
    @ValueSource(classes = {Endless.class, EndlessWithoutTheProperty.class, EndlessAtAFixedRate.class})
    void endlessPublisherThatKeepsItsInstance_isCancelledByClosing(Class<?> job) {
        startWith(job);
        awaitRuns("30");

        assertThat(change("days", "20")).isEqualTo(200);

        awaitRuns("30");
        context.close();
        awaitRuns("30", "cancelled");
    }

    @Test
    void singletonIsDestroyed_cancelsItsJobAndSubscription() {
        startWith(Endless.class);
        awaitRuns("30");

        ((DefaultListableBeanFactory) context.getBeanFactory()).destroySingleton(nameOf(Endless.class));

        awaitRuns("30", "cancelled");
        assertThat(tasks()).isEmpty();
    }

    static class Plain extends Job {
        @Scheduled(cron = YEARLY)
        void run() {
            runs.record();
        }
    }

    @ConfigurationProperties("job")
    static class Rebound extends Plain {}

    @RefreshScope
    static class Refreshed extends Plain {}

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Reactive.class, Rebound.class, Refreshed.class})
    void applicationStopsAndRestartsAJob_schedulesItOnce(Class<?> job) {
        startWith(job);
        String name = nameOf(job);

        processor().postProcessBeforeDestruction(context.getBean(name), "any name");
        assertThat(tasks()).isEmpty();
        processor().postProcessAfterInitialization(context.getBean(name), name);

        fireAll().run();
        awaitRuns("30");
    }

    /** The scope passes the same arguments when it destroys the instance, which keeps the timer. */
    @Test
    void applicationStopsAJobWithItsBeansOwnName_cancelsTheTimer() {
        startWith(Refreshed.class);
        String name = nameOf(Refreshed.class);
        assertThat(change("days", "20")).isEqualTo(200);

        processor().postProcessBeforeDestruction(context.getBean(name), name);

        assertThat(tasks()).isEmpty();
    }

    @Test
    void contextRestarts_keepsOneJob() {
        startWith(Refreshed.class);

        context.stop();
        context.start();

        fireAll().run();
        awaitRuns("30");
    }

    @RefreshScope
    static class SlowToCreate extends Job {
        @Value("${days}")
        String days;

        @PostConstruct
        void onCreated() {
            runs.duringCreation.getAndSet(() -> {}).run();
        }

        @Scheduled(cron = YEARLY)
        void run() {
            runs.seen.add(days);
        }
    }

    /** Spring Cloud never destroys such an instance. */
    @Test
    void reloadOverlapsTheCreationOfAnInstance_jobEndsUpWithTheNewOne() {
        startWith(SlowToCreate.class);
        context.getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class)
                .destroy();
        runs.duringCreation.set(() -> assertThat(CompletableFuture.supplyAsync(() -> change("days", "20")))
                .succeedsWithin(LIMIT));

        context.getBean(nameOf(SlowToCreate.class));

        await().untilAsserted(() -> {
            runs.seen.clear();
            fireAll().run();
            fireAll().run();
            assertThat(runs.seen).containsExactly("20", "20");
        });
    }

    @RefreshScope
    static class RandomPeriod extends Job {
        @Scheduled(fixedDelayString = "${period:${random.int(100000000,200000000)}}")
        void run() {
            runs.record();
        }
    }

    @Test
    void periodIsRandom_onlyAChangeOfItsRangeReschedulesTheJob() {
        startWith(RandomPeriod.class);
        awaitRuns("30");

        assertThat(change("days", "20")).isEqualTo(200);
        awaitRuns("30");

        assertThat(change("period", "${random.int(200000000,300000000)}")).isEqualTo(200);
        awaitRuns("30", "20");

        assertThat(change("days", "10")).isEqualTo(200);
        awaitRuns("30", "20");
    }

    @RefreshScope
    static class WithJitter extends Job {
        /** Gives each instance another initial delay, as {@code ${random.int(1000)}} would. */
        private static final String JITTER = "#{@jitter.incrementAndGet()}";

        @Scheduled(initialDelayString = JITTER, fixedDelayString = "PT24H")
        void daily() {
            runs.record();
        }

        @Scheduled(initialDelayString = JITTER)
        void once() {
            runs.record();
        }

        @Bean
        static AtomicInteger jitter() {
            return new AtomicInteger();
        }
    }

    @Test
    void initialDelayIsRandom_aChangeRerunsNoJob() {
        startWith(WithJitter.class);
        awaitRuns("30", "30");

        assertThat(change("days", "20")).isEqualTo(200);

        awaitRuns("30", "30");
    }

    @RefreshScope
    static class Cron extends Job {
        @Scheduled(cron = "${cron:" + YEARLY + "}", scheduler = "${scheduler:}")
        void run() {
            runs.seen.add(Thread.currentThread().getName().startsWith("other-") ? "other" : "default");
        }
    }

    @Test
    void runIsDueWhileItsScheduleChanges_stillHappens() {
        startWith(Cron.class);
        runs.duringReload.set(fireAll());

        assertThat(change("cron", "0 0 1 29 2 *")).isEqualTo(200);

        awaitRuns("default");
    }

    @Test
    void runIsDueWhileItsJobIsDisabled_doesNotHappen() {
        startWith(Cron.class);
        runs.duringReload.set(fireAll());

        assertThat(change("cron", "-")).isEqualTo(200);

        awaitRuns();
    }

    static class TwoSchedulers {
        @Bean
        SimpleAsyncTaskScheduler taskScheduler() {
            return new SimpleAsyncTaskScheduler();
        }

        @Bean
        SimpleAsyncTaskScheduler other() {
            SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
            scheduler.setThreadNamePrefix("other-");
            return scheduler;
        }
    }

    @Test
    void qualifierChanges_movesTheJobToThatScheduler() {
        etcd.kv().put("app/cron", "* * * * * *");
        startWith(Cron.class, TwoSchedulers.class);

        assertThat(change("scheduler", "other")).isEqualTo(200);

        await().until(() -> runs.seen.stream().filter("other"::equals).count() > 1);
    }

    static class OnNamedScheduler extends Job {
        @Scheduled(cron = YEARLY, scheduler = "${scheduler:other}")
        void run() {
            runs.record();
        }
    }

    @RefreshScope
    static class RefreshedOnNamedScheduler extends OnNamedScheduler {}

    @ParameterizedTest
    @ValueSource(classes = {OnNamedScheduler.class, RefreshedOnNamedScheduler.class})
    void qualifierIsMistyped_keepsTheOldValueAndTheJob(Class<?> job) {
        startWith(job, TwoSchedulers.class);

        assertThat(change("scheduler", "ohter")).isEqualTo(409);

        assertThat(runs.environment.getProperty("scheduler")).isNull();
        fireAll().run();
        awaitRuns("30");
    }

    /** Has a thread for each run, like Boot's scheduler with virtual threads. */
    static class WithErrorHandler extends Job implements SchedulingConfigurer {
        final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        private final SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();

        @Override
        public void configureTasks(ScheduledTaskRegistrar registrar) {
            scheduler.setErrorHandler(failure -> runs.seen.add(failure.getMessage()));
            registrar.setScheduler(scheduler);
        }

        @PreDestroy
        void close() {
            scheduler.close();
        }
    }

    @RefreshScope
    static class SlowAndFailing extends Job {
        @Autowired
        WithErrorHandler handler;

        @Scheduled(fixedRateString = "${rate:PT1H}")
        void run() {
            runs.record();
            handler.mayEnd
                    .completeOnTimeout(false, LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            throw new IllegalStateException("failed");
        }
    }

    @Test
    void runOutlastsAChangeOfItsSchedule_isNotOverlapped_andReportsToTheErrorHandler() {
        startWith(WithErrorHandler.class, SlowAndFailing.class);
        awaitRuns("30");

        assertThat(change("rate", "PT2H")).isEqualTo(200);
        fireAll().run();
        awaitRuns("30");

        context.getBean(WithErrorHandler.class).mayEnd.complete(true);
        awaitRuns("30", "failed");

        assertThat(change("rate", "PT3H")).isEqualTo(200);
        awaitRuns("30", "failed", "30", "failed");
    }

    static class WithOptionalJob {
        @Bean
        @Lazy
        @RefreshScope
        @Nullable
        Cron optional(@Value("${enabled:true}") boolean isEnabled) {
            return isEnabled ? new Cron() : null;
        }
    }

    @Test
    void lazyOptionalJobIsDisabledAndEnabled_comesBack() {
        startWith(WithOptionalJob.class);
        context.getBean("scopedTarget.optional");

        change("enabled", "false");
        assertThat(tasks()).isEmpty();
        change("enabled", "true");

        await().until(() -> tasks().size() == 1);
    }

    static class WithExpression {
        @Bean
        @RefreshScope
        Timed timed() {
            return new Timed();
        }

        @Bean
        @RefreshScope
        Settings settings() {
            return new Settings();
        }

        @Bean
        AtomicReference<Runnable> beforeDelay() {
            return new AtomicReference<>(() -> {});
        }
    }

    static class Settings {}

    static class Timed {
        @Scheduled(initialDelayString = "PT1H", fixedDelayString = "#{@beforeDelay.get().run() ?: 'PT1H'}")
        void run() {}
    }

    /** An expression that uses a refresh-scoped bean has to wait if a request is creating that bean. */
    @Test
    @SuppressWarnings("unchecked") // A bean is looked up by its raw type.
    void scheduleWaitsForABeanThatAnotherThreadCreates_doesNotDeadlock() {
        startWith(WithExpression.class);
        var scope = context.getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class);
        scope.destroy();
        context.getBean("beforeDelay", AtomicReference.class).set((Runnable)
                () -> assertThat(CompletableFuture.runAsync(() -> context.getBean("scopedTarget.settings")))
                        .succeedsWithin(Duration.ofSeconds(10)));

        context.getBean("scopedTarget.timed");

        assertThat(tasks()).hasSize(1);
    }

    private void startWith(Class<?>... beans) {
        etcd.kv().put("app/days", "30");
        sources.addAll(List.of(RefreshEndpoint.class, Runs.class));
        sources.addAll(List.of(beans));
        context = start(IMPORT, "pinwheel.etcd.config.watch=false");
        runs = context.getBean(Runs.class);
    }

    /** Returns the status of a refresh request. */
    private int change(String key, String value) {
        etcd.kv().put("app/" + key, value);
        return context.getBean(WaitingRefresh.class).refresh().getStatus();
    }

    private String nameOf(Class<?> job) {
        String name = context.getBeanNamesForType(job)[0];
        String target = ScopedProxyUtils.getTargetBeanName(name);
        return context.containsBean(target) ? target : name;
    }

    private ScheduledAnnotationBeanPostProcessor processor() {
        return context.getBean(ScheduledAnnotationBeanPostProcessor.class);
    }

    private Set<ScheduledTask> tasks() {
        return context.getBean(ScheduledTaskHolder.class).getScheduledTasks();
    }

    /** Returns an action that does what the scheduler does when the current tasks are due. */
    private Runnable fireAll() {
        Set<ScheduledTask> tasks = tasks();
        return () -> tasks.forEach(task -> task.getTask().getRunnable().run());
    }

    private void awaitRuns(String... expected) {
        await().during(QUIET).untilAsserted(() -> assertThat(runs.seen).containsExactly(expected));
    }
}
