package dev.pinwheel.etcd.spring.internal.actuator;

import dev.pinwheel.etcd.ClusterHealth;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.spring.internal.config.ConfigStatus;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.BeansException;

/** What the health indicator says, in every version of Spring Boot. */
record HealthReport(String status, Map<String, String> details) {
    /** Leaves time for the rest of a request that must end within a second. */
    private static final Duration DEADLINE = Duration.ofMillis(800);

    /**
     * The configuration never makes it {@code DOWN}: one wrong value would take down all instances at once, and a
     * missing import is one that the application has called optional.
     */
    HealthReport with(ConfigStatus config) {
        return config.report()
                .map(report -> {
                    Map<String, String> all = new LinkedHashMap<>(details);
                    all.put("configuration", report.state() + ": " + report.detail());
                    boolean isIncomplete = config.hasNothing() || report.state() == ConfigStatus.State.NEVER_READ;
                    return new HealthReport(isIncomplete && status.equals("UP") ? "UNKNOWN" : status, all);
                })
                .orElse(this);
    }

    /** Keeps the details, with a status that does not take the application down. */
    HealthReport neverDown() {
        return status.equals("DOWN") ? new HealthReport("UNKNOWN", details) : this;
    }

    static HealthReport of(EtcdClient etcd) {
        try {
            ClusterHealth health = etcd.withDeadline(DEADLINE).health();
            Map<String, String> details = new TreeMap<>();
            health.endpoints()
                    .forEach(member ->
                            details.put(member.endpoint().toString(), member.status() + ": " + member.description()));
            return new HealthReport(health.isAvailable() ? "UP" : "DOWN", details);
        } catch (EtcdException | IllegalStateException | BeansException e) {
            return new HealthReport("DOWN", Map.of("error", String.valueOf(e.getMessage())));
        }
    }
}
