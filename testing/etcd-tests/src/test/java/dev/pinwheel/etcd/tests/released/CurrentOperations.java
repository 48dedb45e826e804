package dev.pinwheel.etcd.tests.released;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.ClusterClient;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Maintenance.Alarm;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Scan;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lease.Leases;
import dev.pinwheel.etcd.v3.lock.Elections;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Calls the methods of both clients, and collects the names of their operations, which timers and spans show. */
final class CurrentOperations implements CallObserver {
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Set<String> PARTS =
            Set.of("async auth elections keys kv leases locks maintenance members roles stats users".split(" ", -1));
    private static final Set<String> NOT_OBSERVED = Set.of(
            "autoSync awaitAvailable call close health keysAt mirror setEndpoints watch watcher withDeadline withNamespace"
                    .split(" ", -1));

    private final Thread caller = Thread.currentThread();
    private final List<String> started = new ArrayList<>();
    private final Set<String> names = new TreeSet<>();
    private final URI endpoint;
    private final Map<Class<?>, Object> arguments;

    private CurrentOperations(URI endpoint, Path dir) {
        this.endpoint = endpoint;
        this.arguments = Map.ofEntries(
                entry(String.class, "a"),
                entry(String[].class, new String[] {"/a"}),
                entry(long.class, 1L),
                entry(Duration.class, TTL),
                entry(URI.class, endpoint),
                entry(Path.class, dir.resolve("snapshot")),
                entry(Function.class, (Function<Kv.Transaction, ?>) txn -> txn.get("a")),
                entry(Iterable.class, List.of(Put.of("a", "1"))),
                entry(Put.class, Put.of("a", "1")),
                entry(Get.class, Get.prefix("a")),
                entry(Delete.class, Delete.prefix("a")),
                entry(Txn.class, Txn.when().then(Put.of("a", "1"))),
                entry(KeyValue.class, new KeyValue(Bytes.utf8("a"), Bytes.utf8("1"), 1, 1, 1, 0)),
                entry(KeyRange.class, KeyRange.prefix("a")),
                entry(PermissionType.class, PermissionType.READ),
                entry(Alarm.class, new Alarm("a", Alarm.Type.NO_SPACE)));
    }

    /** Returns lines such as {@code v3.kv().get(String) KV/Range}. */
    static Set<String> collect(Path dir) throws ReflectiveOperationException {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            CurrentOperations operations =
                    new CurrentOperations(cluster.endpoints().get(0), dir);
            operations.callResources();
            cluster.members().get(0).kill(); // A call that fails has its name, too, and it changes nothing.
            operations.callClients();
            return operations.names;
        }
    }

    @Override
    public Observation started(Call call) {
        if (Thread.currentThread().equals(caller)) {
            started.add(call.operation());
        }
        return Observation.NONE;
    }

    private <C extends ClusterClient> C connect(ClientBuilder<?, C> builder) {
        return builder.endpoints(List.of(endpoint))
                .transport("okhttp")
                .observer(this)
                .build();
    }

    private void callResources() {
        try (EtcdClient etcd = connect(Timeouts.forSlowMachine(EtcdClient.builder()));
                Leases.Registration registration = etcd.leases().register(Put.of("a", "1"), TTL);
                Elections.Leadership leadership = etcd.elections().campaign("b", "1")) {
            etcd.kv()
                    .putAll(IntStream.range(0, 300)
                            .mapToObj(i -> Put.of("k" + i, ""))
                            .toList());
            Scan scan = etcd.kv().scan(Get.prefix("k"));
            add("Scan.forEach(Consumer)", () -> scan.forEach(_ -> {}));
            add("Registration.update(String)", () -> registration.update("2"));
            add("Leadership.proclaim(String)", () -> leadership.proclaim("2"));
        }
    }

    private void callClients() throws ReflectiveOperationException {
        try (EtcdClient v3 = connect(EtcdClient.builder().deadline(Duration.ofMillis(1)));
                EtcdV2Client v2 = connect(EtcdV2Client.builder().deadline(Duration.ofMillis(1)))) {
            callAll("v3", EtcdClient.class, v3.withDeadline(Duration.ofMillis(1)));
            callAll("v2", EtcdV2Client.class, v2);
            add("v2.call(RawRequest)", () -> v2.call(RawRequest.get("/version")));
            add(
                    "v2.async().call(RawRequest)",
                    () -> v2.async().call(RawRequest.get("/version")).cancel(true));
        }
    }

    private void callAll(String path, Class<?> type, Object target) throws ReflectiveOperationException {
        for (Method method : type.getMethods()) {
            List<Class<?>> parameters = List.of(method.getParameterTypes());
            String call = path + "." + method.getName()
                    + parameters.stream().map(Class::getSimpleName).collect(Collectors.joining(", ", "(", ")"));
            if (PARTS.contains(method.getName())) {
                callAll(call, method.getReturnType(), method.invoke(target));
            } else if (!Modifier.isStatic(method.getModifiers())
                    && !NOT_OBSERVED.contains(method.getName())
                    && arguments.keySet().containsAll(parameters)) {
                Stream<Object> values = parameters.stream().map(parameter -> argument(path, parameter));
                add(call, () -> invoke(method, target, values.toArray()));
            }
        }
    }

    private Object argument(String path, Class<?> type) {
        boolean isPeerUrls = type == String[].class && path.endsWith("members()");
        return isPeerUrls ? new String[] {endpoint.toString()} : requireNonNull(arguments.get(type));
    }

    private static void invoke(Method method, Object target, Object[] values) {
        try {
            method.invoke(target, values);
        } catch (ReflectiveOperationException e) {
            if (e instanceof InvocationTargetException && e.getCause() instanceof EtcdException failed) {
                throw failed;
            }
            throw new LinkageError(method.toString(), e);
        }
    }

    private void add(String method, Runnable call) {
        started.clear();
        try {
            call.run();
        } catch (EtcdException _) {
            // The member has been killed.
        }
        started.stream().findFirst().ifPresent(operation -> names.add(method + " " + operation));
    }
}
