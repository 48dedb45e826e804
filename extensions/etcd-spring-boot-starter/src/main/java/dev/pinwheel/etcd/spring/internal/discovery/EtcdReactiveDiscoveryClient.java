package dev.pinwheel.etcd.spring.internal.discovery;

import java.util.List;
import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The non-blocking equivalent of {@link EtcdDiscoveryClient}. */
final class EtcdReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final ServiceDirectory directory;

    EtcdReactiveDiscoveryClient(ServiceDirectory directory) {
        this.directory = directory;
    }

    @Override
    public String description() {
        return "etcd";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return afterFirstRead(() -> directory.instances(serviceId));
    }

    @Override
    public Flux<String> getServices() {
        return afterFirstRead(directory::names);
    }

    /**
     * Runs the lookup after the first read. A subscriber that had to wait is moved off the directory's thread, where it
     * would delay updates.
     */
    private <T> Flux<T> afterFirstRead(Supplier<List<T>> lookup) {
        Flux<T> result = Flux.defer(() -> Flux.fromIterable(lookup.get()));
        return Flux.defer(() -> directory.firstRead().isDone()
                ? result
                : Mono.fromFuture(directory.firstRead(), true)
                        .publishOn(Schedulers.boundedElastic())
                        .thenMany(result));
    }

    @Override
    public int getOrder() {
        return EtcdDiscoveryClient.ORDER;
    }
}
