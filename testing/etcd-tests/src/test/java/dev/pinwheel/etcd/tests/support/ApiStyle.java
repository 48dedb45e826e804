package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.auth.AuthApi;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.members.MembersApi;
import dev.pinwheel.etcd.v2.stats.StatsApi;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Exposes either the blocking or the asynchronous API through the blocking interfaces, so that one test covers both.
 */
public enum ApiStyle {
    BLOCKING,
    ASYNCHRONOUS;

    public KeysApi keys(EtcdV2Client etcd) {
        return this == BLOCKING
                ? etcd.keys()
                : awaiting(KeysApi.class, etcd.async().keys());
    }

    public MembersApi members(EtcdV2Client etcd) {
        return this == BLOCKING
                ? etcd.members()
                : awaiting(MembersApi.class, etcd.async().members());
    }

    public AuthApi auth(EtcdV2Client etcd) {
        return this == BLOCKING
                ? etcd.auth()
                : awaiting(AuthApi.class, etcd.async().auth());
    }

    public StatsApi stats(EtcdV2Client etcd) {
        return this == BLOCKING
                ? etcd.stats()
                : awaiting(StatsApi.class, etcd.async().stats());
    }

    /** Returns a blocking proxy that calls the matching asynchronous method and waits for its result. */
    private static <T> T awaiting(Class<T> api, Object asynchronous) {
        return api.cast(Proxy.newProxyInstance(api.getClassLoader(), new Class<?>[] {api}, (_, method, arguments) -> {
            Method same = method(asynchronous, method);
            try {
                Object result = same.invoke(asynchronous, arguments);
                return result instanceof CompletableFuture<?> future
                        ? future.join()
                        : awaiting(method.getReturnType(), result);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            } catch (CompletionException failed) {
                throw failed.getCause();
            }
        }));
    }

    private static Method method(Object asynchronous, Method method) throws NoSuchMethodException {
        // Look the method up on the interface, because the implementation class is not accessible.
        return asynchronous.getClass().getInterfaces()[0].getMethod(method.getName(), method.getParameterTypes());
    }
}
