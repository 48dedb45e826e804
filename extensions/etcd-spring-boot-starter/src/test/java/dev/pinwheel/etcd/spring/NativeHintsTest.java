package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spring.internal.client.EtcdProperties;
import dev.pinwheel.etcd.spring.internal.discovery.DiscoveryProperties;
import dev.pinwheel.etcd.spring.internal.locks.LockRegistryConfiguration;
import dev.pinwheel.etcd.spring.internal.locks.ShedLockConfiguration;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.hint.ExecutableHint;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.TypeHint;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.javapoet.ClassName;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/** Tests Spring's AOT processing for native images, with all optional features disabled. */
@Tag("slow")
class NativeHintsTest {
    private static final Pattern OPTIONAL_LIBRARY =
            Pattern.compile("shedlock|spring-integration|spring-cloud|etcd-recipes|etcd-embedded|actuator|boot-health");

    @Test
    void featuresAreOff_allSettingsHaveHintsForTheirComponents() throws ReflectiveOperationException {
        ReflectionHints hints = Application.processAheadOfTime();

        for (Class<?> settings : List.of(
                EtcdProperties.class,
                EtcdProperties.Ssl.class,
                EtcdProperties.Config.class,
                DiscoveryProperties.class,
                LockRegistryConfiguration.Settings.class,
                ShedLockConfiguration.Settings.class)) {
            assertThat(Stream.ofNullable(hints.getTypeHint(settings))
                            .flatMap(TypeHint::methods)
                            .map(ExecutableHint::getName))
                    .as(settings.getName())
                    .containsAll(Stream.of(settings.getRecordComponents())
                            .map(RecordComponent::getName)
                            .toList());
        }
    }

    /**
     * Uses an isolated class loader. With a FilteredClassLoader, the starter's own classes could still load the
     * optional libraries.
     */
    @Test
    void withoutOptionalLibraries_isProcessedAndStarts() throws IOException, ClassNotFoundException {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!OPTIONAL_LIBRARY.matcher(entry).find()) {
                path.add(new File(entry).toURI().toURL());
            }
        }
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(loader);
            assertThat(ClassUtils.isPresent("net.javacrumbs.shedlock.core.LockProvider", loader))
                    .isFalse();
            Class<?> application = loader.loadClass(Application.class.getName());

            assertThat(ReflectionTestUtils.<Object>invokeMethod(application, "processAheadOfTime"))
                    .isNotNull();
            assertThat(ReflectionTestUtils.<Boolean>invokeMethod(application, "startsWithClient"))
                    .isTrue();
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    static final class Application {
        private Application() {}

        static ReflectionHints processAheadOfTime() throws ReflectiveOperationException {
            GenerationContext generated = newGenerationContext();
            try (AnnotationConfigApplicationContext context = newContext()) {
                new ApplicationContextAotGenerator().processAheadOfTime(context, generated);
            }
            return generated.getRuntimeHints().reflection();
        }

        static boolean startsWithClient() {
            try (AnnotationConfigApplicationContext context = newContext()) {
                context.refresh();
                return context.containsBean("etcdClient");
            }
        }

        private static AnnotationConfigApplicationContext newContext() {
            AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
            context.register(
                    EtcdAutoConfiguration.class,
                    EtcdDiscoveryAutoConfiguration.class,
                    EtcdLocksAutoConfiguration.class);
            return context;
        }

        /** Calls the constructor by reflection, because its first parameter's type differs between Spring versions. */
        private static GenerationContext newGenerationContext() throws ReflectiveOperationException {
            Constructor<?> constructor = Stream.of(DefaultGenerationContext.class.getConstructors())
                    .filter(one -> one.getParameterCount() == 2)
                    .findFirst()
                    .orElseThrow();
            Object names = constructor
                    .getParameterTypes()[0]
                    .getConstructor(ClassName.class)
                    .newInstance(ClassName.get("shop", "Shop"));
            return (GenerationContext) constructor.newInstance(names, new InMemoryGeneratedFiles());
        }
    }
}
