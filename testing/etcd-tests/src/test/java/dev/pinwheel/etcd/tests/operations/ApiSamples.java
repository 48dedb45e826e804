package dev.pinwheel.etcd.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.SrvDiscovery;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.v2.AsyncEtcdV2Client;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.auth.Permissions;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.AsyncEtcdClient;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Maintenance;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/** Valid instances of the API's types, for calling its methods by reflection. */
final class ApiSamples {
    private static final Duration TTL = Duration.ofMinutes(10);

    private final List<Object> samples = new ArrayList<>();
    private final URI endpoint;

    /** Closing the clients also closes the samples. */
    ApiSamples(EtcdClient v3, EtcdV2Client v2, Path file) throws NoSuchAlgorithmException {
        endpoint = v3.endpoints().get(0);
        add("a", 1, 1L, 1.0, false, new byte[2], TTL, Instant.EPOCH, endpoint, file, SSLContext.getDefault());
        add(Optional.empty(), OptionalLong.empty(), List.of(), Map.of());
        addValues();
        addV3(v3);
        addV2(v2);
    }

    private void addValues() throws NoSuchAlgorithmException {
        add(Bytes.utf8("a"), KeyRange.key("a"), Put.of("a", "1"), Get.key("a"), Delete.key("a"), Txn.when());
        add(Condition.exists("a"), Condition.value("a"), Header.of(1, 1, 1, 1), WatchOptions.after(1));
        add(Maintenance.Status.builder(), RawRequest.of("PUT", "/v2/keys/a"));
        add(Tls.of(SSLContext.getDefault(), (X509TrustManager) create(X509TrustManager.class)));
        add(Headers.of("a", "1"), new TransportException(TransportException.Kind.OTHER, false, "a", new IOException()));
        add(Permissions.of(PermissionType.READ, "/a"), SetOptions.ttl(TTL), SrvDiscovery.under("example.test"));
    }

    private void addV3(EtcdClient etcd) {
        Lock lock = etcd.locks().acquire("lock");
        Kv kv = etcd.kv();
        add(lock, etcd, EtcdClient.builder(), etcd.leases(), etcd.locks(), etcd.elections());
        add(
                kv,
                kv.exactlyOnce(),
                kv.joined(),
                kv.guardedBy(lock),
                etcd.withNamespace("n/").kv());
        add(kv.watch(KeyRange.key("a")), kv.mirror(KeyRange.key("a")));
        add(etcd.auth().users(), etcd.auth().roles(), etcd.members(), etcd.maintenance());

        AsyncEtcdClient async = etcd.async();
        add(
                async,
                async.kv(),
                async.kv().exactlyOnce(),
                async.kv().joined(),
                async.leases(),
                async.locks(),
                async.elections());

        Session session = etcd.leases().openSession(TTL);
        add(session, session.claim(Put.of("claimed", "")), session.register(Put.of("in session", "")));
        add(etcd.leases().grant(TTL), etcd.leases().register(Put.of("registered", ""), TTL));
        add(etcd.elections().campaign("election", "a"));

        Recipes recipes = Recipes.of(etcd);
        add(recipes, recipes.reentrantLock("reentrant"), recipes.readWriteLock("shared"));
        add(recipes.semaphore("permits", 2), recipes.semaphore("permits", 2).acquire());
    }

    private void addV2(EtcdV2Client etcd) {
        add(etcd, EtcdV2Client.builder(), etcd.keys(), etcd.keys().watcher("a"), etcd.members(), etcd.stats());
        add(etcd.auth().users(), etcd.auth().roles());

        AsyncEtcdV2Client async = etcd.async();
        add(
                async,
                async.keys(),
                async.members(),
                async.stats(),
                async.auth().users(),
                async.auth().roles());
    }

    void add(Object... more) {
        samples.addAll(List.of(more));
    }

    /** Returns at least one instance of the type. */
    List<Object> instances(Class<?> type) {
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        List<Object> found = samples.stream().filter(boxed::isInstance).toList();
        return found.isEmpty() ? List.of(create(type)) : found;
    }

    /** Returns valid arguments. An array has one element. */
    Object[] arguments(Executable call) {
        boolean takesPeerUrls = call.getDeclaringClass().getSimpleName().contains("Members");
        return Stream.of(call.getParameterTypes())
                .map(type -> takesPeerUrls && type == String[].class
                        ? new String[] {endpoint.toString()}
                        : instances(type).get(0))
                .toArray();
    }

    private Object create(Class<?> type) {
        if (type.isEnum()) {
            return type.getEnumConstants()[0];
        } else if (type.isArray()) {
            Object array = Array.newInstance(type.getComponentType(), 1);
            Array.set(array, 0, instances(type.getComponentType()).get(0));
            return array;
        } else if (isCallback(type)) {
            return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
                throw new AssertionError(method + " must not be called");
            });
        }
        assertThat(type).as("a type without a sample").isRecord();
        try {
            Constructor<?> constructor = type.getConstructors()[0];
            return constructor.newInstance(arguments(constructor));
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("add a sample of " + type, failure);
        }
    }

    /** Returns whether the application implements the type, so that the client passes the arguments. */
    static boolean isCallback(Class<?> type) {
        return type.isAnnotationPresent(FunctionalInterface.class)
                || type == ClientListener.class
                || type == CallObserver.class
                || type == CallObserver.Observation.class
                || type == X509TrustManager.class;
    }
}
