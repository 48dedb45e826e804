package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Tests that a singleton loses deleted keys, without a second instance. */
@Tag("slow")
class DeletedKeysTest extends ManualReloadFixture {
    private static final List<String> NAMES = List.of(
            "host",
            "ports[0]",
            "keys.own",
            "keys.a",
            "keys.a.b",
            "keys[/c]",
            "view.own",
            "view.a",
            "nested.host",
            "nested.keys.a",
            "optional.host",
            "optional.ports[0]",
            "zones.a.host",
            "zones.a.keys.a",
            "zones.b.host",
            "limit.low",
            "limit.high");

    @BeforeEach
    void addBeans() {
        sources.addAll(List.of(SimpleMeterRegistry.class, WithServer.class));
    }

    @Test
    void randomKeysComeAndGo_beanIsAsIfNewlyBound() {
        sources.add(Picky.class);
        Random random = new Random(1);
        ApplicationContext context = startWith(randomLines(random));
        Server live = context.getBean(Server.class);

        for (int step = 0; step < 60; step++) {
            List<String> lines = randomLines(random);
            boolean isRefused = step % 3 == 2;
            lines.add("refuse=" + isRefused);
            reload(context, lines);

            Server fresh = new WithServer().server();
            Binder.get(context.getEnvironment()).bind("server-a", Bindable.ofInstance(fresh));
            assertThat(live).as("step %d: %s", step, lines).hasToString(fresh.toString());
            assertThat(states(context)).containsExactly(isRefused ? "refused" : "current");
        }
    }

    private static List<String> randomLines(Random random) {
        List<String> lines = new ArrayList<>(List.of("other=1"));
        NAMES.stream()
                .filter(_ -> random.nextBoolean())
                .forEach(name -> lines.add("server-a." + name + "=" + random.nextInt(9)));
        return lines;
    }

    @Test
    void keyIsDeleted_beanMethodIsNotCalledAgain() {
        ApplicationContext context = startWith(List.of("server-a.host=1"));

        reload(context, List.of("other=1"));

        assertThat(context.getBean(WithServer.class).calls).hasValue(1);
        assertThat(context.getBean(Server.class).getHost()).isEqualTo("from the method");
    }

    @Test
    void keyWithPackagePrivateAccessorsIsDeleted_isGone() {
        ApplicationContext context = startWith(List.of("server-a.keys.partner=1"));

        reload(context, List.of("other=1"));

        assertThat(context.getBean(Server.class).getKeys()).containsOnlyKeys("own");
    }

    @Test
    void numberIsEmptied_getsItsDefault() {
        ApplicationContext context =
                startWith(List.of("server-a.retries=1", "server-a.quotas.a=1", "server-a.quotas.b=2"));

        reload(context, List.of("server-a.retries=", "server-a.quotas.a=", "server-a.quotas.b=2"));

        assertThat(context.getBean(Server.class).getQuotas()).containsOnlyKeys("b");
        assertThat(context.getBean(Server.class).getRetries()).isEqualTo(3);
    }

    @Test
    void beanIsWrappedAfterBinding_isReloadedAndSurvivesARefreshRequest() {
        sources.add(WithWrapper.class);
        ApplicationContext context = startWith(List.of("wrapped.host=1"));

        context.getBean(ContextRefresher.class).refresh();
        reload(context, List.of("wrapped.host=2"));

        assertThat(context.getBean("wrapped", Wrapper.class).part().getHost()).isEqualTo("2");
    }

    static class WithWrapper {
        @Bean
        @ConfigurationProperties("wrapped")
        Part wrapped() {
            return new Part();
        }

        @Bean
        static BeanPostProcessor wrapper() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return name.equals("wrapped") && bean instanceof Part part ? new Wrapper(part) : bean;
                }
            };
        }
    }

    record Wrapper(Part part) {}

    record Limit(int low, int high) {}

    static class WithServer {
        final AtomicInteger calls = new AtomicInteger();

        @Bean
        @ConfigurationProperties("server-a")
        Server server() {
            calls.incrementAndGet();
            Server server = new Server();
            server.setHost("from the method");
            return server;
        }
    }

    @RefreshScope
    static class Picky {
        Picky(Environment environment) {
            if (environment.getProperty("refuse", Boolean.class, false)) {
                throw new IllegalStateException("refused");
            }
        }
    }

    static class Part {
        private final Map<String, String> keys = new TreeMap<>(Map.of("own", "x"));
        private final List<Integer> ports = new ArrayList<>(List.of(80, 81));
        private String host = "none";

        Map<String, String> getKeys() {
            return keys;
        }

        public List<Integer> getPorts() {
            return ports;
        }

        public String getHost() {
            return host;
        }

        public void setHost(String host) {
            this.host = host;
        }

        @Override
        public String toString() {
            return List.of(host, keys, ports).toString();
        }
    }

    static class Server extends Part {
        private final Part nested = new Part();
        private final Map<String, Part> zones = new TreeMap<>();
        private Map<String, String> view = Map.of("own", "x");
        private @Nullable Part optional;
        private Limit limit = new Limit(10, 20);
        private final Map<String, Integer> quotas = new TreeMap<>();
        private Integer retries = 3;

        public Map<String, Integer> getQuotas() {
            return quotas;
        }

        public Integer getRetries() {
            return retries;
        }

        public void setRetries(Integer retries) {
            this.retries = retries;
        }

        public Part getNested() {
            return nested;
        }

        public Map<String, Part> getZones() {
            return zones;
        }

        public Map<String, String> getView() {
            return Collections.unmodifiableMap(view);
        }

        public void setView(Map<String, String> view) {
            this.view = new TreeMap<>(view);
        }

        public @Nullable Part getOptional() {
            return optional;
        }

        public void setOptional(@Nullable Part optional) {
            this.optional = optional;
        }

        public Limit getLimit() {
            return limit;
        }

        public void setLimit(Limit limit) {
            this.limit = limit;
        }

        @Override
        public String toString() {
            return super.toString() + List.of(nested, zones, view, limit) + optional;
        }
    }
}
