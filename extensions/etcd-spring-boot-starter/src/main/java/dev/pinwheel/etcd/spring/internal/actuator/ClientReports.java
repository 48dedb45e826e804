package dev.pinwheel.etcd.spring.internal.actuator;

import dev.pinwheel.etcd.spring.internal.config.ConfigStatus;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Reports the health of an application's clients by bean name. It never instantiates a client: prototypes are skipped,
 * and a lazy client is {@code UNKNOWN} until the application uses it.
 */
final class ClientReports {
    private final ConfigurableListableBeanFactory beans;
    private final List<String> names;

    ClientReports(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        names = List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, EtcdClient.class, false, false));
    }

    /** Returns reports for the non-primary clients, which are never {@code DOWN}. */
    Map<String, HealthIndicator> beside(EtcdClient primary) {
        Map<String, HealthIndicator> reports = new TreeMap<>();
        for (String name : names) {
            if (!isBuilt(name) || !primary.equals(beans.getBean(name))) {
                reports.put(name, () -> report(name).neverDown().toHealth());
            }
        }
        return reports;
    }

    /**
     * Returns reports for all clients when none is primary. If there are several, none of them is ever {@code DOWN}.
     */
    Map<String, HealthIndicator> all(ConfigStatus config) {
        Map<String, HealthIndicator> reports = new TreeMap<>();
        for (String name : names) {
            reports.put(
                    name,
                    () -> (names.size() == 1 ? report(name) : report(name).neverDown())
                            .with(config)
                            .toHealth());
        }
        return reports;
    }

    private HealthReport report(String name) {
        return isBuilt(name)
                ? HealthReport.of(beans.getBean(name, EtcdClient.class))
                : new HealthReport("UNKNOWN", Map.of("client", "not built yet"));
    }

    private boolean isBuilt(String name) {
        return beans.containsSingleton(name) || !beans.containsLocalBean(name);
    }
}
