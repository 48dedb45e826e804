package dev.pinwheel.etcd.spring.internal.discovery;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * Keeps instances from etcd out of the load balancer's cache, which by default would return an instance for up to 35 s
 * after it has left. Evicting is not enough, because a concurrent lookup can put the old list back. Other registries
 * and custom cache managers are not affected.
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
            return cache == null ? null : caches.computeIfAbsent(name, _ -> new Filtered(cache));
        }

        @Override
        public Collection<String> getCacheNames() {
            return original.getCacheNames();
        }
    }

    /** Delegates to a cache, but ignores a {@code put} of instances from etcd. */
    private record Filtered(Cache original) implements Cache {

        @Override
        public void put(Object key, @Nullable Object value) {
            boolean isFromEtcd = value instanceof List<?> list && list.stream().anyMatch(Instance.class::isInstance);
            if (!isFromEtcd) {
                original.put(key, value);
            }
        }

        @Override
        public String getName() {
            return original.getName();
        }

        @Override
        public Object getNativeCache() {
            return original.getNativeCache();
        }

        @Override
        public @Nullable ValueWrapper get(Object key) {
            return original.get(key);
        }

        @Override
        public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
            return original.get(key, type);
        }

        @Override
        public <T> @Nullable T get(Object key, Callable<T> loader) {
            return original.get(key, loader);
        }

        @Override
        public @Nullable CompletableFuture<?> retrieve(Object key) {
            return original.retrieve(key);
        }

        @Override
        public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
            return original.retrieve(key, loader);
        }

        @Override
        public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
            return original.putIfAbsent(key, value);
        }

        @Override
        public void evict(Object key) {
            original.evict(key);
        }

        @Override
        public boolean evictIfPresent(Object key) {
            return original.evictIfPresent(key);
        }

        @Override
        public void clear() {
            original.clear();
        }

        @Override
        public boolean invalidate() {
            return original.invalidate();
        }
    }
}
