package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.boot.actuate.scheduling.ScheduledTasksEndpoint;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.AbstractAotProcessor.Settings;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Checks that libraries which build on Spring's scheduling processor also work with the starter's replacement. */
class JobLibrariesTest extends ApplicationFixture {
    @EnableAsync
    @EnableScheduling
    @EnableAutoConfiguration
    @EnableTransactionManagement
    @EnableSchedulerLock(defaultLockAtMostFor = "PT1M")
    static class WithLibraries {
        final Set<String> runs = ConcurrentHashMap.newKeySet();

        @Bean
        PseudoTransactionManager transactionManager() {
            return new PseudoTransactionManager();
        }
    }

    static class Jobs {
        @Autowired
        WithLibraries application;

        @Value("${days}")
        int days;

        @Scheduled(fixedDelay = 50)
        @SchedulerLock(name = "report")
        public void locked() {
            LockAssert.assertLocked();
            report("locked", true);
        }

        @Transactional
        @Scheduled(fixedDelay = 50)
        public void transactional() {
            report("transactional", TransactionSynchronizationManager.isActualTransactionActive());
        }

        @Async
        @Scheduled(fixedDelay = 50)
        public void async() {
            report("async", Thread.currentThread().getName().startsWith("worker-"));
        }

        private void report(String job, boolean isAdvised) {
            application.runs.add(job + " " + days + (isAdvised ? "" : " without its advice"));
        }
    }

    @RefreshScope
    static class RefreshedJobs extends Jobs {}

    @Test
    void refreshScopedJobs_keepTheirAdviceAndGetTheNewValue() {
        ApplicationContext context = startJobs(RefreshedJobs.class);

        etcd.kv().put("app/days", "2");

        Set<String> runs = context.getBean(WithLibraries.class).runs;
        await().untilAsserted(() -> assertThat(runs).contains("locked 2", "transactional 2", "async 2"));
        assertThat(runs).hasSize(6);
        assertEndpointListsEachJobOnce(context);
    }

    @Test
    void singletonJobs_keepTheirAdvice() {
        assertEndpointListsEachJobOnce(startJobs(Jobs.class));
    }

    private ApplicationContext startJobs(Class<?> jobs) {
        etcd.kv().put("app/days", "1");
        sources.set(0, WithLibraries.class);
        sources.add(jobs);
        ApplicationContext context = start(
                IMPORT,
                "spring.application.name=shop",
                "spring.task.execution.thread-name-prefix=worker-",
                "pinwheel.etcd.shedlock.enabled=true",
                "management.endpoints.web.exposure.include=scheduledtasks");
        Set<String> runs = context.getBean(WithLibraries.class).runs;
        await().untilAsserted(() -> assertThat(runs).containsOnly("locked 1", "transactional 1", "async 1"));
        return context;
    }

    private static void assertEndpointListsEachJobOnce(ApplicationContext context) {
        String type = Jobs.class.getName();
        assertThat(context.getBean(ScheduledTasksEndpoint.class).scheduledTasks().getFixedDelay())
                .extracting(task -> task.getRunnable().getTarget())
                .containsExactlyInAnyOrder(type + ".locked", type + ".transactional", type + ".async");
    }

    @EnableScheduling
    @EnableAutoConfiguration
    @Configuration(proxyBeanMethods = false)
    public static class AheadOfTime {
        public static void main(String[] arguments) {
            SpringApplication.run(AheadOfTime.class, arguments);
        }

        @Scheduled(fixedDelay = 50)
        public void run() {}
    }

    /** The replacement has an instance supplier, for which AOT processing cannot generate code. */
    @Test
    void aotProcessing_keepsSpringsProcessor(@TempDir Path dir) {
        Settings settings = Settings.builder()
                .sourceOutput(dir.resolve("sources"))
                .resourceOutput(dir.resolve("resources"))
                .classOutput(dir.resolve("classes"))
                .groupId("example")
                .artifactId("jobs")
                .build();
        String[] arguments = {"--" + IMPORT, "--spring.cloud.refresh.enabled=false"};

        new SpringApplicationAotProcessor(AheadOfTime.class, settings, arguments).process();

        assertThat(dir.resolve("sources"))
                .isDirectoryRecursivelyContaining("glob:**/SchedulingConfiguration__BeanDefinitions.java");
    }
}
