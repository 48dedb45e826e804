package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.v3.EtcdClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.context.properties.ConfigurationPropertiesReportEndpoint;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

class ActuatorTest extends ApplicationFixture {
    @EnableAutoConfiguration
    @EnableConfigurationProperties(Database.class)
    static class WithActuator {}

    @ConfigurationProperties("db")
    record Database(String password, String url, String user, List<String> tokens) {}

    @Test
    void health_followsTheMember() {
        ApplicationContext context = start();
        await().untilAsserted(() -> assertThat(health(context)).startsWith("UP").contains(member.uri() + "=HEALTHY"));

        member.pause();

        assertThat(health(context)).startsWith("DOWN").contains(member.uri() + "=UNREACHABLE");
        member.resume();
        context.getBean(EtcdClient.class).close();
        assertThat(health(context)).startsWith("DOWN").contains("closed");
    }

    /** Uses reflection, because the indicator's type depends on the version of Boot. */
    private static String health(ApplicationContext context) {
        return String.valueOf(
                ReflectionTestUtils.<Object>invokeMethod(context.getBean("etcdHealthIndicator"), "health"));
    }

    @Test
    void health_canBeDisabled() {
        assertThat(start("management.health.etcd.enabled=false").containsBean("etcdHealthIndicator"))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void call_isTimedOnceAndObservedWithKeyOnRequest(boolean keysInSpans) {
        sources.set(0, WithActuator.class);
        sources.add(Spans.class);
        ApplicationContext context = start("pinwheel.etcd.namespace=n/", "pinwheel.etcd.keys-in-spans=" + keysInSpans);

        context.getBean(EtcdClient.class).kv().put("customer-7", SECRET);

        MeterRegistry meters = context.getBean(MeterRegistry.class);
        Timer puts = meters.get("db.client.operation.duration")
                .tag("db.operation.name", "KV/Put")
                .timer();
        assertThat(puts.count()).isEqualTo(1);
        assertThat(puts.takeSnapshot().histogramCounts()).isNotEmpty();
        assertThat(meters.get("etcd.client.available").gauge().value()).isEqualTo(1);
        assertThat(context.getBean(Spans.class).attributes)
                .singleElement()
                .asString()
                .doesNotContain(SECRET)
                .matches(span -> span.contains("customer-7") == keysInSpans);
    }

    static class Spans implements ObservationHandler<Observation.Context> {
        final List<String> attributes = new CopyOnWriteArrayList<>();

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStop(Observation.Context context) {
            attributes.add(context.getAllKeyValues().toString());
        }
    }

    @Test
    void endpointsThatShowValues_hideSecrets() {
        Map.of(
                        "app/db/password",
                        SECRET,
                        "app/db/url",
                        "db://shop:" + SECRET + "@db",
                        "app/db/user",
                        "visible",
                        "app/db/tokens[0]",
                        SECRET)
                .forEach(etcd.kv()::put);
        enableAuthentication();
        sources.set(0, WithActuator.class);
        ApplicationContext context = start(IMPORT, "pinwheel.etcd.username=root", "pinwheel.etcd.password=" + SECRET);

        assertHidesSecrets(context);
    }

    @Test
    void endpointsThatShowValues_hideSecretsBehindPlaceholders() {
        Map.of("app/vault/password", SECRET, "app/name", "visible").forEach(etcd.kv()::put);
        enableAuthentication();
        sources.set(0, WithActuator.class);

        assertHidesSecrets(start(
                IMPORT,
                "pinwheel.etcd.username=root",
                "pinwheel.etcd.password=" + SECRET,
                "db.password=${vault.password}",
                "db.url=shop/${db.password}@db",
                "db.tokens=${vault.password}",
                "db.user=${name}"));
    }

    private static void assertHidesSecrets(ApplicationContext context) {
        Collection<SanitizingFunction> functions =
                context.getBeansOfType(SanitizingFunction.class).values();

        assertThat(new EnvironmentEndpoint(context.getEnvironment(), functions, Show.ALWAYS)
                        .environment(null)
                        .getPropertySources())
                .flatMap(source -> source.getProperties().values())
                .map(value -> String.valueOf(value.getValue()))
                .contains("visible")
                .noneMatch(value -> value.contains(SECRET));
        ConfigurationPropertiesReportEndpoint report =
                new ConfigurationPropertiesReportEndpoint(functions, Show.ALWAYS);
        report.setApplicationContext(context);
        assertThat(report.configurationProperties().getContexts().values())
                .flatMap(one -> one.getBeans().values())
                .map(bean -> bean.getProperties() + " " + bean.getInputs())
                .anyMatch(bean -> bean.contains("user=visible"))
                .anyMatch(bean -> bean.contains("username=root"))
                .noneMatch(bean -> bean.contains(SECRET));
    }
}
