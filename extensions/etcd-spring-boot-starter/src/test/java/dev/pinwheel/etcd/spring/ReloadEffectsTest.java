package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/** Tests which beans and loggers a reload updates, and which it must leave alone. */
@Tag("slow")
class ReloadEffectsTest extends ManualReloadFixture {
    @BeforeEach
    void addMeters() {
        sources.add(SimpleMeterRegistry.class);
    }

    @Test
    void swappedLines_recreateABeanOnlyIfTheyReorderItsMap() {
        sources.addAll(List.of(Access.class, Singleton.class, WithMapBean.class));
        List<String> reordering = List.of(
                "access.url-rules[/**]=all access.url-rules[/admin/**]=staff",
                "access.urlRules.a.b=1 access.urlRules.a.c=2",
                "access.zones.a.port=1 access.zones.b.port=2",
                "access.zones.c.tags.x=1 access.zones.c.tags.y=2",
                "access.spares[0].tags.x=1 access.spares[0].tags.y=2",
                "access.roles.a.b[0]=1 access.roles.a.c[0]=2",
                "weights.a=1 weights.b=2");
        List<String> harmless = List.of(
                "access.zones.d.port=1 access.zones.d.host=h",
                "access.spares[1].port=1 access.spares[2].port=2",
                "access.roles.d[0]=1 access.roles.d[1]=2",
                "access.url-rules.z=1 access.zones.z.port=2",
                "access.fixed.a=1 access.fixed.b=2",
                "unbound.a=1 unbound.b=2");
        List<String> pairs =
                Stream.concat(reordering.stream(), harmless.stream()).toList();
        List<String> lines = new ArrayList<>(List.of(String.join(" ", pairs).split(" ", -1)));
        ApplicationContext context = startWith(lines);
        Access access = context.getBean(Access.class);

        for (int i = 0; i < pairs.size(); i++) {
            Map<String, String> before = access.getUrlRules();
            before.put("marker", "only in this instance");
            Collections.swap(lines, 2 * i, 2 * i + 1);

            reload(context, lines);

            assertThat(access.getUrlRules().containsKey("marker"))
                    .as(pairs.get(i))
                    .isEqualTo(harmless.contains(pairs.get(i)));
        }
        assertThat(List.copyOf(access.getUrlRules().keySet())).startsWith("/admin/**", "/**", "a.c", "a.b");
        assertThat(context.getBean(Singleton.class).bindings).hasValue(1);
    }

    record Zone(String host, int port, Map<String, String> tags) {}

    @RefreshScope
    @ConfigurationProperties("access")
    static class Access {
        private final Map<String, String> rules = new LinkedHashMap<>();

        public Map<String, String> getUrlRules() {
            return rules;
        }

        public void setZones(Map<String, Zone> zones) {}

        public void setSpares(List<Zone> spares) {}

        public void setRoles(Map<String, List<String>> roles) {}
    }

    @ConfigurationProperties("access")
    static class Singleton implements InitializingBean {
        final AtomicInteger bindings = new AtomicInteger();

        public void setFixed(Map<String, String> fixed) {}

        @Override
        public void afterPropertiesSet() {
            bindings.incrementAndGet();
        }
    }

    static class WithMapBean {
        @Bean
        @RefreshScope
        @ConfigurationProperties("weights")
        Map<String, Integer> weights() {
            return new LinkedHashMap<>();
        }
    }

    @Configuration
    static class WithOutlet {
        @Bean
        @ConfigurationProperties("outlet")
        Shop outlet(@Value("${outlet-color:green}") String color) {
            Shop outlet = new Shop();
            outlet.setColor(color);
            return outlet;
        }
    }

    @Test
    void valueFromABeanMethod_survivesAChangeAndReturnsAfterADeletion() {
        sources.add(WithOutlet.class);
        ApplicationContext context = startWith(List.of("outlet.color=red", "outlet.limit=1"));
        Shop outlet = context.getBean("outlet", Shop.class);

        reload(context, List.of("outlet.limit=1"));
        assertThat(outlet.getColor()).isEqualTo("green");

        reload(context, List.of("outlet.limit=2"));
        assertThat(outlet.getColor() + outlet.getLimit()).isEqualTo("green2");
    }

    static class Gateway implements AutoCloseable {
        private final Map<String, String> keys = new LinkedHashMap<>();

        public Map<String, String> getKeys() {
            return keys;
        }

        public void setWriteOnly(String value) {}

        @Override
        public void close() {}
    }

    static class WithGateway {
        @Bean
        @ConfigurationProperties("gateway")
        Gateway gateway() {
            Gateway gateway = new Gateway();
            gateway.getKeys().put("own", "1");
            return gateway;
        }
    }

    @Test
    void keyIsDeletedFromACloseableBean_isGone() {
        sources.add(WithGateway.class);
        ApplicationContext context = startWith(List.of("gateway.keys.partner=2"));

        reload(context, List.of("other=1"));

        assertThat(context.getBean(Gateway.class).getKeys()).containsOnlyKeys("own");
        assertThat(states(context)).containsExactly("current");
    }

    @Test
    void keyWithoutAGetterIsDeleted_isStaleUntilItIsSetAgain(CapturedOutput output) {
        sources.add(WithGateway.class);
        ApplicationContext context = startWith(List.of("gateway.write-only=1"));

        reload(context, List.of("other=1"));
        reload(context, List.of("other=2"));
        assertThat(states(context)).containsExactly("stale");
        assertThat(output).containsOnlyOnce("the application restarts: gateway.write-only");

        reload(context, List.of("gateway.write-only=2"));
        assertThat(states(context)).containsExactly("current");
    }

    @Test
    void refreshRequest_keepsValuesFromABeanMethodAndRemovesDeletedOnes(@TempDir Path dir) throws IOException {
        sources.add(WithGateway.class);
        Path file = Files.writeString(dir.resolve("local.properties"), "gateway.keys.partner=2");
        ApplicationContext context = start(OPTIONAL_IMPORT, "spring.config.location=" + file.toUri());
        Files.writeString(file, "gateway.keys.other=3");

        context.getBean(ContextRefresher.class).refresh();

        assertThat(context.getBean(Gateway.class).getKeys()).containsOnlyKeys("own", "other");
    }

    @Test
    void levelsAreDeleted_loggersGetTheLevelsOfTheLoggingFile(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("logback.xml"), """
                <configuration>
                  <logger name="test.startup" level="ERROR"/>
                  <logger name="test.added" level="ERROR"/>
                  <logger name="test.member" level="ERROR"/>
                  <root level="WARN"/>
                </configuration>""");
        List<String> always = List.of("logging.config=" + file, "logging.group.team=test.member");
        List<String> lines = new ArrayList<>(always);
        lines.addAll(
                List.of("logging.level.root=info", "logging.level.test.startup=debug", "logging.level.team=debug"));
        ApplicationContext context = startWith(lines);
        lines.addAll(List.of("logging.level.test.added=debug", "logging.level.test.member=trace"));
        reload(context, lines);

        reload(context, always);

        assertThat(Stream.of("test.startup", "test.added", "test.member", "ROOT")
                        .map(context.getBean(LoggingSystem.class)::getLoggerConfiguration))
                .extracting("configuredLevel")
                .containsExactly(LogLevel.ERROR, LogLevel.ERROR, LogLevel.ERROR, LogLevel.WARN);
        assertThat(states(context)).containsExactly("current");
    }

    @Test
    void levelIsDeleted_withoutALoggingSystem_staysCurrent() {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
        try {
            ApplicationContext context = startWith(List.of("logging.level.test.startup=debug"));

            reload(context, List.of("other=1"));

            assertThat(states(context)).containsExactly("current");
        } finally {
            System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
        }
    }

    @Test
    void libraryMissesAnImportedValueAndSetsItsOwn_isStaleUntilTheKeyIsDeleted(CapturedOutput output) {
        listeners.add(new Library());
        ApplicationContext context = startWith(List.of("shop.limit=1"));
        assertThat(states(context)).containsExactly("stale");
        assertThat(output).contains("before the import overrides shop.limit. Set");

        reload(context, List.of("other=1"));

        assertThat(states(context)).containsExactly("current");
    }

    @Test
    void sourceThatWouldOverrideAFileToo_isCurrent() {
        listeners.add(new Library());

        assertThat(states(startWith(List.of("shop.color=blue")))).containsExactly("current");
    }

    /** Stands in for a post-processor, which would need an entry in spring.factories. */
    static class Library implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            String limit = event.getEnvironment().getProperty("shop.limit", "5");
            Map<String, Object> values = Map.of("shop.limit", limit, "shop.color", "red");
            event.getEnvironment().getPropertySources().addFirst(new MapPropertySource("library", values));
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE + 11; // Right after Boot has loaded the files.
        }
    }

    @Test
    void swappedSpellingsOfOneProperty_bindTheNewWinner() {
        ApplicationContext context = startWith(List.of("shop.Limit=1", "#---", "shop.limit=2"));

        reload(context, List.of("shop.limit=2", "#---", "shop.Limit=1"));

        assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(1);
    }

    @Test
    void failedCheck_restoresOnlyTheBeansThatItReached() {
        sources.addAll(List.of(Shared.class, First.class, Second.class));
        ApplicationContext context = startWith(List.of("first.folder=old", "second.folder=other"));
        List<String> folders = context.getBean(Shared.class).folders;
        folders.clear();

        reload(context, List.of("first.folder=new", "first.limit=many", "second.folder=unreached"));

        assertThat(folders).containsExactly("new", "old");
    }

    @Test
    void failureAfterTheCheck_restoresABeanThatIsNeverRebound() {
        sources.addAll(List.of(Shared.class, First.class, FailsOnNewFolder.class));
        String never = "spring.cloud.refresh.never-refreshable=" + First.class.getName();
        ApplicationContext context = startWith(List.of(never, "first.folder=old"));

        reload(context, List.of(never, "first.folder=new"));

        assertThat(context.getBean(Shared.class).folders).containsExactly("old", "new", "old");
    }

    /**
     * Simulates static state, which is shared between a bean and the copies that the starter creates to validate a
     * change.
     */
    static class Shared {
        final List<String> folders = new CopyOnWriteArrayList<>();
    }

    abstract static class Upload {
        @Autowired
        Shared shared = new Shared();

        public void setFolder(String folder) {
            shared.folders.add(folder);
        }

        public void setLimit(int limit) {}
    }

    @ConfigurationProperties("first")
    static class First extends Upload {}

    @ConfigurationProperties("second")
    static class Second extends Upload {}

    @RefreshScope
    static class FailsOnNewFolder {
        FailsOnNewFolder(Environment environment) {
            if ("new".equals(environment.getProperty("first.folder"))) {
                throw new IllegalStateException("no such folder");
            }
        }
    }

    @Test
    void groupLevel_changesOnlyMembersWithoutTheirOwnLevel() {
        List<String> lines = new ArrayList<>(List.of(
                "logging.group.billing=test.invoices,test.payments",
                "logging.group.stock=test.shelves",
                "logging.level.stock=warn",
                "logging.level.test.payments=warn"));
        ApplicationContext context = startWith(lines);
        context.getBean(LoggingSystem.class).setLogLevel("test.shelves", LogLevel.DEBUG);
        lines.add("logging.level.billing=debug");

        reload(context, lines);

        assertThat(List.of("test.invoices", "test.payments", "test.shelves"))
                .filteredOn(logger -> LogFactory.getLog(logger).isDebugEnabled())
                .containsExactly("test.invoices", "test.shelves");
    }

    @Test
    void groupLevelInARejectedChange_isNotApplied() {
        sources.add(FailsOnNewFolder.class);
        String group = "logging.group.audit=test.queries";
        ApplicationContext context = startWith(List.of(group));

        reload(context, List.of(group, "logging.level.audit=debug", "first.folder=new"));

        assertThat(LogFactory.getLog("test.queries").isDebugEnabled()).isFalse();
    }
}
