package dev.pinwheel.etcd.spring.internal.discovery;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * Keeps instances from etcd out of the load balancer's cache, which would offer one for 35 s after it has left. An
 * eviction would not do: a lookup that is under way can put the old list back. Other registries keep their cache, and a
 * cache manager of the application stays as it is.
 */
final class LoadBalancerCacheBypass implements BeanPostProcessor {
    private static final Set<String> SPRING_CLOUDS_BEANS =
            Set.of("defaultLoadBalancerCacheManager", "caffeineLoadBalancerCacheManager");

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof LoadBalancerCacheManager manager && SPRING_CLOUDS_BEANS.contains(name)
                ? new Manager(manager)
                : bean;
    }

    private static final class Manager implements LoadBalancerCacheManager {
        private final LoadBalancerCacheManager original;
        private final Map<String, Cache> caches = new ConcurrentHashMap<>();

        Manager(LoadBalancerCacheManager original) {
            this.original = original;
        }

        @Override
        public @Nullable Cache getCache(String name) {
            Cache cache = original.getCache(name);
            return cache == null ? null : caches.computeIfAbsent(name, absent -> filtered(cache));
        }

        @Override
        public Collection<String> getCacheNames() {
            return original.getCacheNames();
        }
    }

    private static Cache filtered(Cache cache) {
        ProxyFactory proxy = new ProxyFactory(cache);
        proxy.addAdvice((MethodInterceptor) call -> putsInstanceFromEtcd(call) ? null : call.proceed());
        return (Cache) proxy.getProxy(LoadBalancerCacheBypass.class.getClassLoader());
    }

    private static boolean putsInstanceFromEtcd(MethodInvocation call) {
        return call.getMethod().getName().equals("put")
                && Stream.of(call.getArguments())
                        .anyMatch(value ->
                                value instanceof List<?> list && list.stream().anyMatch(Instance.class::isInstance));
    }
}
