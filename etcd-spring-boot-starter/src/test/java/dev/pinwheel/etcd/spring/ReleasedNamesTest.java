package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spring.internal.client.EtcdProperties;
import dev.pinwheel.etcd.spring.internal.discovery.DiscoveryProperties;
import dev.pinwheel.etcd.spring.internal.locks.LockRegistryConfiguration;
import dev.pinwheel.etcd.spring.internal.locks.ShedLockConfiguration;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/** Applications keep the properties, beans and keys in etcd that they have used with a released version. */
class ReleasedNamesTest extends ApplicationFixture {
    private static final Path RELEASED = Path.of("src/test/resources/released/spring.txt");
    private static final Path RELEASED_LATER = RELEASED.resolveSibling("spring-discovery-and-locks.txt");
    private static final List<Class<? extends Record>> PROPERTIES = List.of(
            EtcdProperties.class,
            DiscoveryProperties.class,
            LockRegistryConfiguration.Settings.class,
            ShedLockConfiguration.Settings.class);
    private static final List<Key> KEYS = List.of(
            new Key("app/db/url", "plain", "db.url"),
            new Key("app/a.yaml", "one: yaml", "one"),
            new Key("app/b.yml", "two: yml", "two"),
            new Key("app/c.properties", "three=properties", "three"),
            new Key("app/color", "general", "color"),
            new Key("app,eu/color", "of the profile", "color"));

    private final Set<String> current = new TreeSet<>();

    private record Key(String name, String value, String property) {}

    @EnableAutoConfiguration
    static class WithActuator {}

    /** Also writes the current names to {@code target}, from where a release records them. */
    @Test
    void propertiesBeansAndKeys_keepTheirNames() throws IOException, ReflectiveOperationException {
        for (Class<? extends Record> type : PROPERTIES) {
            String prefix = type.getAnnotation(ConfigurationProperties.class).value();
            addProperties(prefix, new Binder().bindOrCreate(prefix, type));
        }
        addImages();
        addSwitches();
        addApplication();
        Files.write(Files.createDirectories(Path.of("target")).resolve(RELEASED.getFileName()), current);

        assertHasLinesOf(RELEASED);
        assertHasLinesOf(RELEASED_LATER);
    }

    private void assertHasLinesOf(Path released) throws IOException {
        assertThat(Files.readAllLines(released))
                .isNotEmpty()
                .filteredOn(line -> !current.contains(line))
                .as("released names that are gone; keep them beside the new ones")
                .isEmpty();
    }

    private void addProperties(String prefix, Record defaults) throws ReflectiveOperationException {
        for (RecordComponent part : defaults.getClass().getRecordComponents()) {
            String name =
                    prefix + "." + part.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
            Object value = part.getAccessor().invoke(defaults);
            if (value instanceof Record group) {
                addProperties(name, group);
            } else {
                current.add("property " + name + " is a " + part.getType().getSimpleName() + ", by default " + value);
            }
        }
    }

    private void addImages() throws ClassNotFoundException {
        Class<?> images = Class.forName(getClass().getPackageName() + ".internal.containers.EtcdImages");
        current.addAll(Stream.ofNullable((List<?>) ReflectionTestUtils.getField(images, "NAMES"))
                .flatMap(List::stream)
                .map(name -> "service connection " + name)
                .toList());
    }

    private void addSwitches() {
        String[] switches = {"pinwheel.etcd.endpoints=embedded", "management.health.etcd.enabled=false", OPTIONAL_IMPORT
        };
        ApplicationContext context = start(switches);
        context.getBean(EtcdClient.class).kv().put("a", "1");
        assertThat(context.containsBean("etcdHealthIndicator")).isFalse();
        Stream.of(switches).forEach(property -> current.add("application starts with " + property));
    }

    private void addApplication() {
        KEYS.forEach(key -> etcd.kv().put(key.name(), key.value()));
        sources.set(0, WithActuator.class);
        ApplicationContext context = start(IMPORT, "spring.profiles.active=eu");

        for (Key key : KEYS) {
            current.add(IMPORT + " with the key " + key.name() + " gives " + key.property() + "="
                    + context.getEnvironment().getProperty(key.property()));
        }
        Stream.of(context.getBeanDefinitionNames())
                .filter(name -> name.startsWith("etcd"))
                .forEach(name -> current.add("bean " + name));
        current.add(await().until(() -> status(context), health -> !health.contains("DOWN")));
        context.getBean(EtcdClient.class).close();
        current.add(status(context));
    }

    /** Returns the status and the first detail, without the words for people. */
    private String status(ApplicationContext context) {
        return "health "
                + health(context)
                        .replace(member.uri().toString(), "ENDPOINT")
                        .replaceFirst("\\{(\\w+(=[A-Z]+\\b)?).*", "$1");
    }
}
