package dev.pinwheel.etcd.spring;

import static dev.pinwheel.etcd.spring.SingletonIdioms.CHECKED_SIZE;
import static dev.pinwheel.etcd.spring.SingletonIdioms.SIZE;
import static dev.pinwheel.etcd.spring.SingletonIdioms.checked;

import dev.pinwheel.etcd.spring.SingletonIdioms.Options;
import jakarta.annotation.PostConstruct;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.TaskScheduler;

/** The idioms of {@code @RefreshScope} beans without jobs, and of listeners. */
final class ScopedIdioms {
    static final List<Idiom> ALL = List.of(
            Idiom.of(
                    "scoped",
                    List.of(Scoped.class),
                    app -> app.getBean(Scoped.class).read(),
                    CHECKED_SIZE),
            client("valued", Valued.class),
            client("direct", Direct.class),
            client("bound", Bound.class),
            client("helped", Helped.class),
            client("provided", Provided.class),
            Idiom.of(
                    "leaky",
                    List.of(Leaky.class, Bus.class),
                    app -> app.getBean(Bus.class).read("leaky"),
                    SIZE),
            Idiom.of(
                    "tidy",
                    List.of(Tidy.class, Bus.class),
                    app -> app.getBean(Bus.class).read("tidy"),
                    CHECKED_SIZE),
            Idiom.of(
                    "follower",
                    List.of(Follower.class),
                    app -> Map.of("size", app.getBean(Follower.class).size),
                    CHECKED_SIZE));

    private ScopedIdioms() {}

    private static Idiom client(String name, Class<?> source) {
        return Idiom.of(name, List.of(source), app -> sizeOf(app, name), CHECKED_SIZE);
    }

    private static Map<String, Object> sizeOf(ApplicationContext app, String name) {
        return Map.of("size", app.getBean(name, Client.class).size());
    }

    @RefreshScope
    @ConfigurationProperties("scoped")
    static class Scoped extends Options {
        @PostConstruct
        void check() {
            checked(getSize());
        }
    }

    static class Client {
        private final int size;

        Client(int size) {
            this.size = checked(size);
        }

        public int size() {
            return size;
        }
    }

    static class Valued {
        @Bean
        @RefreshScope
        Client valued(@Value("${valued.size:1}") int size) {
            return new Client(size);
        }
    }

    @ConfigurationProperties("direct")
    static class Direct extends Options {
        @Bean
        @RefreshScope
        static Client direct(Direct options) {
            return new Client(options.getSize());
        }
    }

    static class Bound {
        @Bean
        @RefreshScope
        Client bound(Environment environment) {
            return new Client(environment.getProperty("bound.size", Integer.class, 1));
        }
    }

    /** The client only gets the {@code Environment} through another bean. */
    static class Helped {
        private final Environment environment;

        Helped(Environment environment) {
            this.environment = environment;
        }

        @Bean
        @RefreshScope
        static Client helped(Helped settings) {
            return new Client(settings.environment.getProperty("helped.size", Integer.class, 1));
        }
    }

    @ConfigurationProperties("provided")
    static class Provided extends Options {
        @Bean
        @RefreshScope
        static Client provided(ObjectProvider<Provided> options) {
            return new Client(options.getObject().getSize());
        }
    }

    static class Bus {
        private final Map<String, List<Client>> topics = new ConcurrentHashMap<>();

        List<Client> subscribers(String topic) {
            return topics.computeIfAbsent(topic, _ -> new CopyOnWriteArrayList<>());
        }

        Map<String, Object> read(String topic) {
            List<Client> all = List.copyOf(subscribers(topic));
            return Map.of(
                    "subscribers",
                    all.size(),
                    "newest size",
                    all.isEmpty() ? "none" : all.getLast().size());
        }
    }

    /** Never unsubscribes. Like most beans, it depends on one of Spring's. */
    @RefreshScope
    static class Leaky {
        Leaky(Bus bus, TaskScheduler scheduler, @Value("${leaky.size:1}") int size) {
            bus.subscribers("leaky").add(new Client(size));
        }
    }

    /** The declared type hides the destroy method, which Spring infers. */
    static class Tidy {
        @Bean
        @RefreshScope
        Client tidy(Bus bus, @Value("${tidy.size:1}") int size) {
            return new Subscriber(bus.subscribers("tidy"), size);
        }
    }

    public static class Subscriber extends Client {
        private final List<Client> topic;

        Subscriber(List<Client> topic, int size) {
            super(size);
            this.topic = topic;
            topic.add(this);
        }

        public void shutdown() {
            topic.remove(this);
        }
    }

    static class Follower {
        private final Environment environment;
        private volatile int size;

        Follower(Environment environment) {
            this.environment = environment;
        }

        @PostConstruct
        @EventListener(EnvironmentChangeEvent.class)
        void onChange() {
            size = checked(environment.getProperty("follower.size", Integer.class, 1));
        }
    }
}
