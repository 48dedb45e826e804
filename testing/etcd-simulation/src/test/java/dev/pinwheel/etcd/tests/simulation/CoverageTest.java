package dev.pinwheel.etcd.tests.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each public method of the v3 API is called by a usage, or has a reason here why it is not. */
class CoverageTest {

    private static final String ADMINISTRATION = "the world does not serve administration";
    private static final String NO_REQUEST = "sends no request";
    private static final String ENDPOINTS = "the world has a fixed set of members and no health checks";

    private static final Map<String, String> LEFT_OUT = Map.ofEntries(
            Map.entry("EtcdClient.auth()", ADMINISTRATION),
            Map.entry("EtcdClient.members()", ADMINISTRATION),
            Map.entry("EtcdClient.maintenance()", ADMINISTRATION),
            Map.entry("ClusterClient.endpoints()", NO_REQUEST),
            Map.entry("ClusterClient.clientStats()", NO_REQUEST),
            Map.entry("ClusterClient.setEndpoints(String[])", ENDPOINTS),
            Map.entry("ClusterClient.autoSync(Duration)", ENDPOINTS),
            Map.entry("ClusterClient.health()", ENDPOINTS),
            Map.entry("ClusterClient.health(URI)", ENDPOINTS),
            Map.entry("Scan.position()", NO_REQUEST),
            Map.entry("Watcher.next()", "next(Duration) without a limit"),
            Map.entry("Watcher.iterator()", "calls next()"),
            Map.entry("Mirror.get(String)", NO_REQUEST),
            Map.entry("Registration.position()", NO_REQUEST));

    @Test
    void eachPublicMethod_isUsedOrHasAReason() {
        List<Class<?>> callers = new ArrayList<>(Parts.named("Usages"));
        callers.addAll(List.of(Run.class, Actor.class, SimulatedStage.class));
        Set<String> used = new HashSet<>();
        for (JavaClass type : new ClassFileImporter().importClasses(callers)) {
            type.getCodeUnitAccessesFromSelf().stream()
                    .map(access -> access.getTarget())
                    .flatMap(target -> Stream.of(target.getOwner().reflect().getMethods())
                            .filter(method -> method.getName().equals(target.getName())
                                    && List.of(method.getParameterTypes())
                                            .equals(target.getRawParameterTypes().stream()
                                                    .map(JavaClass::reflect)
                                                    .toList())))
                    .forEach(method -> {
                        used.add(nameOf(method));
                        AsyncBridge.twinOf(method.getDeclaringClass())
                                .flatMap(twin -> AsyncBridge.twinOf(method, twin))
                                .ifPresent(twin -> used.add(nameOf(twin)));
                    });
        }
        Set<String> unused = new TreeSet<>();
        collect(EtcdClient.class, new HashSet<>(), unused);
        collect(Recipes.class, new HashSet<>(), unused);
        unused.removeAll(used);

        assertEquals(
                List.of(),
                unused.stream().filter(name -> !LEFT_OUT.containsKey(name)).toList(),
                "call these in a usage, or add the reason why not");
        assertEquals(
                List.of(),
                LEFT_OUT.keySet().stream()
                        .filter(name -> !unused.contains(name))
                        .toList(),
                "these need no reason");
    }

    /** Collects the methods of an interface, and of all that its methods lead to. */
    private static void collect(Type type, Set<Type> seen, Set<String> methods) {
        if (type instanceof ParameterizedType generic) {
            collect(generic.getRawType(), seen, methods);
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> collect(argument, seen, methods));
        } else if (type instanceof Class<?> api && isApi(api) && seen.add(api)) {
            for (Method method : api.getMethods()) {
                if (isApi(method.getDeclaringClass()) && !Modifier.isStatic(method.getModifiers())) {
                    methods.add(nameOf(method));
                    if (!LEFT_OUT.containsKey(nameOf(method))) {
                        collect(method.getGenericReturnType(), seen, methods);
                        Stream.of(method.getGenericParameterTypes())
                                .forEach(parameter -> collect(parameter, seen, methods));
                    }
                }
            }
        }
    }

    /** Values and the application's own jobs and listeners do nothing that the client answers for. */
    private static boolean isApi(Class<?> type) {
        return type.isInterface()
                && type.getName().startsWith("dev.pinwheel.")
                && !type.isSealed()
                && type != ClientListener.class
                && !type.isAnnotationPresent(FunctionalInterface.class);
    }

    private static String nameOf(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName()
                + Stream.of(method.getParameterTypes())
                        .map(Class::getSimpleName)
                        .collect(Collectors.joining(", ", "(", ")"));
    }
}
