package dev.pinwheel.etcd.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.v3.EtcdClient;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the dashboard and alert rules refer only to metrics and labels that the client exports. */
class DashboardTest {
    private static final Path FILES = Path.of("src/main/resources/META-INF/pinwheel");
    private static final String METRIC = "\\b(etcd_(?:client|config)_\\w+)";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void everyQuery_findsItsMetricsAndLabels(boolean hasObservations) throws IOException {
        String scrape = scrape(hasObservations);
        String dashboard =
                Files.readString(FILES.resolve("grafana-dashboard.json")).replace("\\\"", "\"");
        String rules = Files.readString(FILES.resolve("prometheus-alerts.yml"));

        assertThat(find("(.*\"expr\".*|label_values.*)", dashboard))
                .isNotEmpty()
                .allSatisfy(query -> check(query, scrape));
        assertThat(find("(?s)(expr:.*?)(?=- alert|\\z)", rules)).isNotEmpty().allSatisfy(rule -> check(rule, scrape));
        assertThat(find("# TYPE (etcd_client_(?!lock_acquire|operation_duration)\\w+)", scrape))
                .as("every gauge and counter has a panel")
                .isNotEmpty()
                .isSubsetOf(find(METRIC, dashboard));
    }

    @Test
    void everyAlert_isInTheManual() throws IOException {
        assertThat(Files.readString(Project.file("docs/production/operations.md")))
                .contains(find("- alert: (\\w+)", Files.readString(FILES.resolve("prometheus-alerts.yml"))));
    }

    private static void check(String query, String scrape) {
        Set<String> labels = new HashSet<>(find("(\\w+)[=!][=~]?\"", query));
        labels.addAll(find("\\{\\{(?: \\$labels\\.)?(\\w+)", query));
        find("by \\(([^)]+)", query).forEach(list -> labels.addAll(find("(\\w+)", list)));
        assertThat(labels)
                .as("labels that the Prometheus Operator overwrites")
                .doesNotContain("endpoint", "namespace", "service");
        labels.removeAll(Set.of("job", "instance")); // Prometheus adds these labels when it scrapes.

        assertThat(find(METRIC, query)).isNotEmpty().allSatisfy(metric -> {
            String series = String.join(",", find("(?m)^" + metric + "\\{(.*)}", scrape));
            assertThat(find("(\\w+)=", series)).as(metric).isNotEmpty().containsAll(labels);
            find("((?:state|db_system_name)=\"\\w+\")", query)
                    .forEach(pair -> assertThat(series).contains(pair));
        });
    }

    private static String scrape(boolean hasObservations) {
        PrometheusMeterRegistry meters =
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();
        // Fake the gauge that the Spring Boot starter exports. The starter's own tests check its name.
        meters.gauge("etcd.config.state", Tags.of("state", "current"), 1);
        EtcdMetrics metrics = new EtcdMetrics(meters);
        if (hasObservations) {
            meters.config().meterFilter(EtcdMetrics.histogramBuckets());
            ObservationRegistry observations = ObservationRegistry.create();
            observations
                    .observationConfig()
                    .observationHandler(
                            DefaultMeterObservationHandler.builder(meters).build());
            metrics = metrics.withObservations(observations);
        }
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = metrics.build(Clients.patient(EtcdClient.builder(), cluster))) {
            etcd.kv().put("a", "1");
            etcd.locks().acquire("x").close();
            return meters.scrape();
        }
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
