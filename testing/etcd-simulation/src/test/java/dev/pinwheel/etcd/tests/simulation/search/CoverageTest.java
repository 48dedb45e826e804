package dev.pinwheel.etcd.tests.simulation.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.tests.simulation.ClassFinder;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.AsyncBridge;
import dev.pinwheel.etcd.tests.simulation.run.Fault;
import dev.pinwheel.etcd.tests.simulation.run.LockCalls;
import dev.pinwheel.etcd.tests.simulation.run.Run;
import dev.pinwheel.etcd.tests.simulation.run.Script;
import dev.pinwheel.etcd.tests.simulation.run.Script.At;
import dev.pinwheel.etcd.tests.simulation.run.Script.AtRequest;
import dev.pinwheel.etcd.tests.simulation.run.Script.InjectFault;
import dev.pinwheel.etcd.tests.simulation.run.Script.Step;
import dev.pinwheel.etcd.tests.simulation.run.SimulatedTestBed;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.tests.simulation.workload.Feature;
import dev.pinwheel.etcd.tests.simulation.world.EndpointLayout;
import dev.pinwheel.etcd.tests.simulation.world.EnvironmentEvent;
import dev.pinwheel.etcd.tests.simulation.world.EnvironmentProfile;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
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
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that every public v3 method is either called by a workload or exempted with a reason. Also checks that random
 * scripts cover every environment profile and fault, and that timing-dependent faults take effect.
 */
@Tag("slow")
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
            Map.entry("Session.leaseId()", NO_REQUEST),
            Map.entry("Scan.position()", NO_REQUEST),
            Map.entry("Watcher.next()", "next(Duration) without a limit"),
            Map.entry("Watcher.iterator()", "calls next()"),
            Map.entry("Mirror.get(String)", NO_REQUEST),
            Map.entry("Registration.position()", NO_REQUEST));

    @Test
    void eachPublicMethod_isUsedOrHasAReason() {
        List<Class<?>> callers = new ArrayList<>(ClassFinder.named("Workloads"));
        callers.addAll(List.of(Run.class, Actor.class, LockCalls.class, SimulatedTestBed.class));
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
                "call these methods in a workload, or list them as exempt with a reason");
        assertEquals(
                List.of(),
                LEFT_OUT.keySet().stream()
                        .filter(name -> !unused.contains(name))
                        .toList(),
                "these exemptions are no longer needed");
    }

    @Test
    void eachWorkload_belongsToAFeature() {
        assertThat(Stream.of(Feature.values())
                        .flatMap(feature -> feature.workloads().stream().map(Workload::name)))
                .hasSameElementsAs(Workload.all().stream().map(Workload::name).toList());
    }

    @Test
    void seeds_takeTheFeaturesInTurn() {
        long seed = Feature.ROTATION;
        for (Feature feature : Feature.values()) {
            List<String> names =
                    feature.workloads().stream().map(Workload::name).toList();
            Script script = RandomScripts.of(seed++);

            assertThat(script.steps().stream().map(Step::action).filter(Script.StartWorkload.class::isInstance))
                    .extracting(
                            action -> ((Script.StartWorkload) action).workload().name())
                    // Any script may include these workloads.
                    .filteredOn(name -> !name.equals("sync") && !name.equals("watch"))
                    .isSubsetOf(names);
        }
    }

    @Test
    void thirdOfTheHistories_hasOnlyTheFaultOfOneMember() {
        long common = LongStream.range(0, 900)
                .mapToObj(RandomScripts::of)
                .filter(script ->
                        script.world().members() == 3 && script.world().endpointLayout() == EndpointLayout.MEMBERS)
                .filter(script -> script.disruptionCount() == 1)
                .count();

        assertThat(common).isBetween(270L, 330L);
    }

    @Test
    void someHundredSeeds_drawEachProfileAndFault() {
        List<Script> scripts =
                LongStream.range(1001, 1301).mapToObj(RandomScripts::of).toList();

        assertThat(scripts.stream()
                        .flatMap(script -> script.world().profiles().stream())
                        .distinct())
                .containsExactlyInAnyOrder(EnvironmentProfile.values());
        assertThat(scripts.stream()
                        .flatMap(script -> script.steps().stream())
                        .flatMap(step -> step.action() instanceof InjectFault disturb
                                ? Stream.of(disturb.fault())
                                : Stream.empty())
                        .distinct())
                .containsExactlyInAnyOrder(Fault.values());
        assertThat(scripts).map(script -> script.defaultClients().size()).contains(0, 1, 2, 3);
    }

    @ParameterizedTest
    @CsvSource({
        "LEAST_RIGHTS, ROLE_AWAY, get, DENIAL",
        "SIMPLE_TOKENS, COMPACT, get, EXPIRED_TOKEN",
        "SIGNED_TOKENS, COMPACT, get, EXPIRED_TOKEN",
        "SLOW_LOGINS, COMPACT, get, SLOW_LOGIN",
        "NARROW_LINKS, COMPACT, putAllAndScan, BUSY_LINK",
        "DISTANT, CUT_LARGE_MESSAGES, largeValues, CUT_MESSAGE"
    })
    void environmentEvent_reachesAClient(
            EnvironmentProfile profile, Fault fault, String workload, EnvironmentEvent.Kind expected) {
        Run.Result result = play(Set.of(profile), workload, new Step(new At(0), "a", new InjectFault(fault, 4)));

        assertThat(result.trace().environmentEvents())
                .extracting(EnvironmentEvent::kind)
                .contains(expected);
    }

    /**
     * Request 1 of {@code acquire} (counting from 0) creates the lock key. Its response is dropped, so request 2 is the
     * retry that the fault targets.
     */
    @ParameterizedTest
    @CsvSource({
        "OTHERS_DELETE_ITS_KEY, acquire, 2, others: delete app/queues/lock/",
        "OTHERS_REVOKE_ITS_LEASE, acquire, 2, others: revoke ",
        "OTHERS_OVERWRITE_HELD_KEY, acquire, 2, others: put app/queues/lock/",
        "OTHERS_PUT_ITS_KEY, put, 0, others: put app/data/"
    })
    void targetedFault_hitsTheKeyOfItsRequest(Fault fault, String workload, int request, String commit) {
        Run.Result result = play(
                Set.of(),
                workload,
                new Step(new AtRequest(1), "a", new Script.InjectRequestFault(RequestFault.RESPONSE_LOST, 0)),
                new Step(new AtRequest(request), "a", new InjectFault(fault, 0)));

        assertThat(result.trace().lines()).anyMatch(line -> line.contains(commit));
    }

    @Test
    void inDoubtWrites_getAFollowUpFault() {
        List<String> steps = IntStream.range(0, 6)
                .mapToObj(variant -> new Step(new At(0), "a", new InjectFault(Fault.IN_DOUBT_WRITES, variant)))
                .flatMap(step -> play(Set.of(), "campaign", step).trace().lines().stream())
                .filter(line -> line.contains(" step "))
                .toList();

        assertThat(steps).anyMatch(line -> line.contains("_ITS_"));
    }

    private static Run.Result play(Set<EnvironmentProfile> profiles, String workload, Step... others) {
        Step use = new Step(new At(1), "a", new Script.StartWorkload(Workload.named(workload), View.PLAIN, 0));
        List<Step> steps = Stream.concat(Stream.of(others), Stream.of(use)).toList();
        return Run.of(new Script(WorldOptions.of(1), steps).on(profiles));
    }

    /** Collects an interface's methods, and recurses into their parameter and return types. */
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

    /**
     * Returns whether the type is an interface that the client implements. Value types and application callbacks are
     * excluded.
     */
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
