package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.provider.BackgroundView;
import dev.pinwheel.etcd.spring.internal.client.DaemonThreads;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Holds the instances of all services, which a background thread copies from a mirror. This is not a {@code Lifecycle}
 * bean, because lookups must work during bean initialization and graceful shutdown.
 */
final class ServiceDirectory implements AutoCloseable {
    private static final Log LOG = LogFactory.getLog(ServiceDirectory.class);
    private static final long PAUSE_MILLIS = 1_000;
    private static final long MAX_CLOSE_MILLIS = 5_000;

    private final EtcdClient etcd;
    private final String prefix;
    private final ConfigurableApplicationContext context;
    private final EventThread events;
    private final BlockingQueue<KeyChange> changes = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> firstRead = new CompletableFuture<>();
    private final Thread thread = DaemonThreads.newThread("etcd-discovery", this::run);
    private volatile Map<String, List<ServiceInstance>> services = Map.of();
    private volatile boolean isClosed;
    private volatile boolean hasLookedUp;

    /** Why etcd rejected the first read. Null once a read has succeeded, or if etcd is merely unreachable. */
    private volatile @Nullable RefusedException refusal;

    // The fields below are confined to the discovery thread.
    private final KnownInstances known;
    private final Failures failures;
    private long version;
    private boolean hasRead;

    ServiceDirectory(EtcdClient etcd, DiscoveryProperties properties, ConfigurableApplicationContext context) {
        this.etcd = BackgroundView.of(etcd);
        this.prefix = properties.prefix();
        this.context = context;
        this.events = new EventThread(context);
        this.failures = new Failures("read " + prefix);
        EndpointFormat format = new EndpointFormat(prefix, JsonParserFactory.getJsonParser());
        this.known = new KnownInstances(format, properties.outageGrace(), LOG::warn);
    }

    void start() {
        thread.start();
    }

    /** Completes when the first attempt to read etcd has ended, even if it failed. */
    CompletableFuture<Void> firstRead() {
        return firstRead;
    }

    List<ServiceInstance> instances(String service) {
        hasLookedUp = true;
        return services.getOrDefault(service, List.of());
    }

    /**
     * Returns the service names. Throws while etcd rejects the first read, so that Spring Cloud's health indicator
     * reveals missing permissions. It only throws once the application has looked up a service, because an application
     * that only registers does not need permission to read other services.
     */
    List<String> names() {
        RefusedException refused = refusal;
        if (refused != null && hasLookedUp) {
            throw new RefusedException(
                    refused.reason(), "service discovery cannot read " + prefix + ": " + failures.reason(refused));
        }
        return List.copyOf(services.keySet());
    }

    private void run() {
        try {
            while (!isClosed) {
                try (Mirror mirror = BackgroundView.mirrorOf(etcd, KeyRange.prefix(prefix))) {
                    follow(mirror);
                } catch (InterruptedException closed) {
                    throw closed;
                } catch (Throwable e) {
                    failed(e);
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } finally {
            firstRead.complete(null);
        }
    }

    private void follow(Mirror mirror) throws InterruptedException {
        var _ = mirror.onKeyChanges(revision -> changes.addAll(revision.keys()));
        if (failures.clear()) {
            known.outage(System.nanoTime());
            LOG.info("service discovery can read " + prefix + " again");
        }
        List<KeyChange> latest = new ArrayList<>();
        while (!isClosed) {
            if (mirror.age().compareTo(KnownInstances.AGE_IN_OUTAGE) > 0) {
                known.outage(System.nanoTime());
            } else {
                known.noOutage(System.nanoTime());
            }
            changes.drainTo(latest);
            latest.stream()
                    .filter(KeyChange.Updated.class::isInstance)
                    .map(KeyChange::entry)
                    .forEach(known::written);
            latest.clear();
            offer(known.update(mirror.entries()));
            Optional.ofNullable(changes.poll(PAUSE_MILLIS, TimeUnit.MILLISECONDS))
                    .ifPresent(latest::add);
        }
    }

    private void offer(Map<String, List<ServiceInstance>> next) {
        boolean hasChanged = !next.equals(services) || refusal != null;
        services = next;
        refusal = null;
        hasRead = true;
        firstRead.complete(null);
        // Announce the change, so that listeners such as Spring Cloud Gateway can rebuild their routes.
        if (hasChanged && context.isRunning()) {
            events.publish(new HeartbeatEvent(this, ++version));
        }
    }

    private void failed(Throwable failure) {
        refusal = !hasRead && failure instanceof RefusedException refused ? refused : null;
        if (failures.add(failure) && !isClosed) {
            LOG.warn("service discovery cannot read " + prefix + " and will use its " + services.size()
                    + " cached services while it retries: " + failures.reason(failure));
        }
        firstRead.complete(null);
    }

    @Override
    public void close() {
        isClosed = true;
        events.stop();
        thread.interrupt();
        try {
            thread.join(MAX_CLOSE_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
