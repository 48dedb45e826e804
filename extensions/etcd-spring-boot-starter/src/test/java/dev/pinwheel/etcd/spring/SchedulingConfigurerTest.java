package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Scope;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** Checks that the starter's tracking of jobs doesn't disturb the tasks that an application registers itself. */
@Tag("slow")
class SchedulingConfigurerTest extends ApplicationFixture {
    /** Enough that the two threads overlap, even on a busy machine. */
    private static final int LATER_TASKS = 20_000;

    @Scope("prototype")
    static class Job {
        @Scheduled(initialDelayString = "PT1H", fixedDelayString = "PT1H")
        void run() {}
    }

    /** The first task creates job beans for as long as Spring is scheduling the later ones. */
    @EnableScheduling
    static class Tasks implements SchedulingConfigurer {
        private final CompletableFuture<Job> firstJob = new CompletableFuture<>();
        private final AtomicInteger unscheduled = new AtomicInteger(LATER_TASKS);
        final FutureTask<Integer> createJobs;

        Tasks(ObjectProvider<Job> jobs) {
            createJobs = new FutureTask<>(() -> {
                int created = 0;
                while (unscheduled.get() > 0) {
                    firstJob.complete(jobs.getObject());
                    created++;
                }
                return created;
            });
        }

        @Override
        public void configureTasks(ScheduledTaskRegistrar registrar) {
            registrar.addTriggerTask(createJobs, runs -> runs.lastCompletion() == null ? Instant.now() : null);
            for (int i = 0; i < LATER_TASKS; i++) {
                registrar.addTriggerTask(() -> {}, _ -> {
                    assertThat(firstJob).succeedsWithin(LIMIT);
                    unscheduled.decrementAndGet();
                    return Instant.now().plus(Duration.ofHours(1));
                });
            }
        }
    }

    @Test
    void jobBeansCreatedWhileSpringStartsTasks_areAllScheduled() throws Exception {
        etcd.kv().put("app/days", "30");
        sources.addAll(List.of(ThreadPoolTaskScheduler.class, Job.class, Tasks.class));

        ApplicationContext context = start(IMPORT);

        int jobs = context.getBean(Tasks.class).createJobs.get();
        assertThat(queuedJobs(context)).isEqualTo(jobs + LATER_TASKS);
    }
}
