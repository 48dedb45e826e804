package dev.pinwheel.etcd.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spring.internal.client.EtcdProperties;
import dev.pinwheel.etcd.testing.Sampled;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/**
 * Checks that random configuration files and profiles bind to the same values from etcd as when Boot reads them from
 * disk.
 */
class SameAsOnDiskTest {
    private static final int RUNS = Integer.getInteger("runs", Sampled.count(100));
    private static final List<String> PROFILES = List.of("dev", "prod", "eu-west", "default");
    private static final Map<String, Bindable<?>> TARGETS = Map.of(
            "max-size", Bindable.of(Integer.class),
            "text", Bindable.of(String.class),
            "hosts", Bindable.listOf(String.class),
            "ports", Bindable.setOf(Integer.class),
            "fees", Bindable.mapOf(Integer.class, String.class),
            "routes", Bindable.mapOf(String.class, String.class),
            "servers", Bindable.listOf(Server.class),
            "main", Bindable.of(Server.class),
            "zones", Bindable.of(ResolvableType.forClassWithGenerics(Map.class, String.class, Server.class)));

    /** Groups of properties that are written together. Each question mark is replaced with a random number. */
    private static final List<List<String>> LINES = List.of(
            List.of("max-size=?"),
            List.of("maxSize=?"),
            List.of("text=t?"),
            List.of("text=${max-size:none}-?"),
            List.of("text="),
            List.of("hosts[0]=h?"),
            List.of("hosts[0]=h?", "hosts[1]=h?", "hosts[2]=h?"),
            List.of("hosts.0=h?"),
            List.of("hosts=h?,h?"),
            List.of("ports[0]=?", "ports[1]=?"),
            List.of("ports=?"),
            List.of("fees[10]=f?", "fees[20]=f?"),
            List.of("fees[20]=f?"),
            List.of("fees.30=f?"),
            List.of("routes[/api/orders]=r?"),
            List.of("routes.Home=r?", "routes.a.b=r?"),
            List.of("servers[0].host-name=s?", "servers[1].port=?"),
            List.of("servers[0].port=?"),
            List.of("main.hostName=s?"),
            List.of("main.host-name=s?", "main.port=?"),
            List.of("zones.a.port=?"),
            List.of("zones.a.host_name=s?", "zones.b.port=?"));

    record Server(String hostName, Integer port) {}

    @Test
    @Tag(Sampled.TAG)
    void randomFilesAndProfiles_bindAsOnDisk(@TempDir Path root) throws IOException {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = EtcdClient.builder()
                        .endpoints(cluster.endpoints())
                        .transport("jdk")
                        .deadline(Duration.ofSeconds(30))
                        .responseTimeout(Duration.ofSeconds(30))
                        .build()) {
            for (int seed = 0; seed < RUNS; seed++) {
                Random random = new Random(seed * 0x9E3779B97F4A7C15L);
                Path folder = Files.createDirectory(root.resolve("run" + seed));
                Map<String, String> keys = files(random);
                for (Map.Entry<String, String> file : keys.entrySet()) {
                    Files.writeString(folder.resolve(file.getKey()), file.getValue());
                }
                List<String> singles = lines(random);
                singles.forEach(line -> keys.put(line.split("=", 2)[0].replace('.', '/'), line.split("=", 2)[1]));
                Path last = Files.write(folder.resolve("singles.properties"), singles);
                String prefix = "run" + seed + "/";
                keys.forEach((key, value) -> etcd.kv().put(prefix + key, value));
                Map<String, Object> settings = profiles(random);

                assertThat(bind(fromEtcd(etcd, prefix, settings)))
                        .as("seed %d with %s and %s", seed, settings, keys)
                        .isEqualTo(bind(fromDisk(folder + "/," + last, settings)));
            }
        }
    }

    private static Map<String, String> files(Random random) {
        Map<String, String> files = new TreeMap<>();
        for (int i = random.nextInt(7); i >= 0; i--) {
            String extension = pick(random, List.of("yml", "yaml", "properties"));
            boolean isYaml = !extension.equals("properties");
            List<String> documents = new ArrayList<>();
            for (int j = random.nextInt(3); j >= 0; j--) {
                List<String> lines = lines(random);
                if (random.nextInt(3) == 0) {
                    lines.add("spring.config.activate."
                            + pick(
                                    random,
                                    List.of(
                                            "on-profile=dev",
                                            "on-profile=!prod",
                                            "on-profile=default",
                                            "on-profile=prod & eu-west",
                                            "on-profile=dev,prod",
                                            "on-profile=${chosen}",
                                            "on-cloud-platform=kubernetes",
                                            "on-cloud-platform=none")));
                }
                documents.add(lines.stream()
                        .map(line -> isYaml ? "\"" + line.replaceFirst("=", "\": \"") + "\"\n" : line + "\n")
                        .collect(Collectors.joining()));
            }
            files.put(
                    "application" + (random.nextBoolean() ? "" : "-" + pick(random, PROFILES)) + "." + extension,
                    String.join(isYaml ? "---\n" : "#---\n", documents));
        }
        return files;
    }

    /** Returns one or more random groups from {@link #LINES}, with at most one group per top-level property. */
    private static List<String> lines(Random random) {
        Map<String, List<String>> byTarget = new TreeMap<>();
        for (int i = random.nextInt(8); i >= 0; i--) {
            List<String> lines = pick(random, LINES);
            byTarget.put(lines.get(0).substring(0, 3), lines);
        }
        return byTarget.values().stream()
                .flatMap(List::stream)
                .map(line -> line.replace("?", "" + random.nextInt(10_000)))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static Map<String, Object> profiles(Random random) {
        Map<String, Object> settings = new TreeMap<>(Map.of("chosen", pick(random, PROFILES)));
        for (String way : List.of("active", "include", "default", "group.prod")) {
            if (random.nextInt(3) == 0) {
                settings.put("spring.profiles." + way, pick(random, PROFILES) + "," + pick(random, PROFILES));
            }
        }
        settings.put("spring.main.cloud-platform", pick(random, List.of("none", "kubernetes")));
        return settings;
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static ConfigurableEnvironment fromDisk(String locations, Map<String, Object> settings) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addLast(new MapPropertySource("settings", settings));
        environment
                .getPropertySources()
                .addLast(new MapPropertySource("files", Map.of("spring.config.location", locations)));
        ConfigurationPropertySources.attach(environment);
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return environment;
    }

    private static ConfigurableEnvironment fromEtcd(EtcdClient etcd, String prefix, Map<String, Object> settings) {
        ConfigurableEnvironment environment = fromDisk("optional:classpath:/nothing/", settings);
        environment.getPropertySources().addLast(new MapPropertySource("etcd:" + prefix, Map.of()));
        Imports imports = new Imports(
                Binder.get(environment).bindOrCreate(EtcdProperties.PREFIX, EtcdProperties.class),
                List.of(ImportedKeys.of(Objects.requireNonNull(ConfigDataLocation.of("etcd:" + prefix)), environment)),
                new Overrides(Map.of()));
        imports.parse(imports.read(etcd, null), environment)
                .forEach(sources -> sources.group().install(environment.getPropertySources()));
        return environment;
    }

    private static Map<String, Object> bind(Environment environment) {
        Binder binder = Binder.get(environment);
        Map<String, Object> objects = new TreeMap<>();
        TARGETS.forEach((name, target) -> binder.bind(name, target).ifBound(value -> objects.put(name, value)));
        return objects;
    }
}
