package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The instances of all services, which a thread copies from a mirror. It is no lifecycle bean, because beans look up
 * services before the start, and requests do so during a graceful shutdown.
 */
final class ServiceDirectory implements AutoCloseable {
    private static final Log LOG = LogFactory.getLog(ServiceDirectory.class);
    private static final long PAUSE_MILLIS = 1_000;
    private static final long MAX_CLOSE_MILLIS = 5_000;

    private final EtcdClient etcd;
    private final String prefix;
    private final ConfigurableApplicationContext context;
    private final Semaphore changes = new Semaphore(0);
    private final CompletableFuture<Void> firstRead = new CompletableFuture<>();
    private final Thread thread = new Thread(this::run, "etcd-discovery");
    private volatile Map<String, List<ServiceInstance>> services = Map.of();
    private volatile boolean isClosed;

    // Only the thread uses the fields below.
    private final KnownInstances known;
    private long version;
    private boolean hasFailed;

    ServiceDirectory(EtcdClient etcd, DiscoveryProperties properties, ConfigurableApplicationContext context) {
        this.etcd = etcd;
        this.prefix = properties.prefix();
        this.context = context;
        EndpointFormat format = new EndpointFormat(prefix, JsonParserFactory.getJsonParser());
        this.known = new KnownInstances(format, properties.outageGrace(), LOG::warn);
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    /** Completes when the first attempt to read etcd has ended, also if it has failed. */
    CompletableFuture<Void> firstRead() {
        return firstRead;
    }

    List<ServiceInstance> instances(String service) {
        return services.getOrDefault(service, List.of());
    }

    List<String> names() {
        return List.copyOf(services.keySet());
    }

    private void run() {
        try {
            while (!isClosed) {
                try (Mirror mirror = etcd.kv().mirror(KeyRange.prefix(prefix))) {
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
        mirror.onChange(entries -> changes.release());
        if (hasFailed) {
            hasFailed = false;
            known.outage(System.nanoTime());
            LOG.info("discovery reads " + prefix + " again");
        }
        while (!isClosed) {
            changes.drainPermits();
            if (mirror.age().compareTo(KnownInstances.AGE_IN_OUTAGE) > 0) {
                known.outage(System.nanoTime());
            } else {
                known.noOutage(System.nanoTime());
            }
            Map<String, List<ServiceInstance>> before = services;
            services = known.update(mirror.entries());
            firstRead.complete(null);
            if (!services.equals(before)) {
                announceChange();
            }
            boolean unused = changes.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void failed(Throwable failure) {
        if (!hasFailed && !isClosed) {
            LOG.warn("discovery cannot read " + prefix + " for now, and keeps the " + services.size()
                    + " services that it knows: " + Failures.reason(failure));
        }
        hasFailed = true;
        firstRead.complete(null);
    }

    /** Spring Cloud Gateway, for example, builds its routes again after this event. */
    private void announceChange() {
        try {
            if (context.isRunning()) {
                context.publishEvent(new HeartbeatEvent(this, ++version));
            }
        } catch (Throwable e) {
            LOG.warn("a listener for HeartbeatEvent has failed", e);
        }
        Thread.interrupted(); // A listener's interrupt must not end the thread. That of close() comes with isClosed.
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        try {
            thread.join(MAX_CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
