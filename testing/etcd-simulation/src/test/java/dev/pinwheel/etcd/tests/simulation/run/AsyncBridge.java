package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.v3.AsyncEtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.lease.Leases;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.lock.Locks;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Runs a blocking workload against the asynchronous API. */
public final class AsyncBridge {

    private AsyncBridge() {}

    /**
     * Returns a proxy that calls each method's asynchronous counterpart and waits for the result. Methods without a
     * counterpart are forwarded to {@code blocking}.
     */
    public static <T> T of(Class<T> type, T blocking, Object async, Actor actor) {
        Class<?> asyncType = twinOf(type).orElseThrow();
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    try {
                        Optional<Method> twin = twinOf(method, asyncType);
                        return twin.isPresent()
                                ? actor.await((CompletableFuture<?>) twin.get().invoke(async, arguments))
                                : method.invoke(blocking, arguments);
                    } catch (InvocationTargetException failure) {
                        throw failure.getCause();
                    }
                }));
    }

    public static Optional<Class<?>> twinOf(Class<?> type) {
        return Optional.ofNullable(Map.<Class<?>, Class<?>>of(
                        Kv.class, AsyncKv.class,
                        Leases.class, AsyncEtcdClient.AsyncLeases.class,
                        Locks.class, AsyncEtcdClient.AsyncLocks.class,
                        Elections.class, AsyncEtcdClient.AsyncElections.class)
                .get(type));
    }

    public static Optional<Method> twinOf(Method method, Class<?> asyncType) {
        return Stream.of(asyncType.getMethods())
                .filter(twin -> twin.getName().equals(method.getName())
                        && Arrays.equals(twin.getParameterTypes(), method.getParameterTypes())
                        && twin.getReturnType() == CompletableFuture.class)
                .findFirst();
    }
}
