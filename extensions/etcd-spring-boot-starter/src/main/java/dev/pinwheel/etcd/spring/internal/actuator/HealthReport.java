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
import org.springframework.boot.health.contributor.Health;

/** The health indicator's status and details. */
record HealthReport(String status, Map<String, String> details) {
    /** Short enough for the whole health request to finish within a one-second probe timeout. */
    private static final Duration DEADLINE = Duration.ofMillis(800);

    /**
     * Adds the state of the imported configuration. This never changes the status to {@code DOWN}, because one bad
     * value would take down all instances together, and an import can only be missing if it is optional.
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

    /** Replaces {@code DOWN} with {@code UNKNOWN}, so that this client cannot mark the application as unhealthy. */
    HealthReport neverDown() {
        return status.equals("DOWN") ? new HealthReport("UNKNOWN", details) : this;
    }

    Health toHealth() {
        return Health.status(status).withDetails(details).build();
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
