package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.provider.BackgroundView;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spring.internal.client.DaemonThreads;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps this instance registered in etcd while it accepts traffic. Registration runs on a background thread, so that an
 * outage cannot delay startup or a readiness change. In the default phase, Spring stops this bean before the web
 * server's graceful shutdown.
 */
final class Registrar implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
    private static final Log LOG = LogFactory.getLog(Registrar.class);
    private static final long PAUSE_MILLIS = 1_000;

    /** Limits how long an outage delays the shutdown. */
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    /** Limits the read in {@code writeAgain}, to leave most of {@link #DEADLINE} for the more important delete. */
    private static final Duration READ_DEADLINE = Duration.ofSeconds(1);

    private final EtcdClient etcd;
    private final DiscoveryProperties properties;
    private final EndpointFormat format;
    private final LocalInstance local;
    private final ApplicationEventPublisher publisher;
    private volatile boolean isReady;
    private volatile @Nullable Worker worker;

    Registrar(
            EtcdClient etcd, DiscoveryProperties properties, LocalInstance local, ApplicationEventPublisher publisher) {
        this.etcd = BackgroundView.of(etcd).withDeadline(DEADLINE);
        this.properties = properties;
        this.format = new EndpointFormat(properties.prefix(), JsonParserFactory.getJsonParser());
        this.local = local;
        this.publisher = publisher;
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        isReady = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
        Worker running = worker;
        if (running != null) {
            running.changes.release();
        }
    }

    @Override
    public void start() {
        Optional<Instance> instance = local.find();
        if (instance.isEmpty()) {
            LOG.info("not registering in etcd, because this application has no web server."
                    + " To register another kind of server, set " + DiscoveryProperties.PREFIX + ".port");
        } else if (worker == null) {
            Worker started = new Worker(instance.get());
            worker = started;
            started.thread.start();
        }
    }

    @Override
    public void stop() {
        Worker last = worker;
        worker = null;
        if (last != null) {
            last.stop();
        }
    }

    @Override
    public boolean isRunning() {
        return worker != null;
    }

    /** Maintains the registration from one {@code start()} to the next {@code stop()}. */
    private final class Worker {
        private final Instance instance;
        private final Put put;
        private final String key;
        private final Failures failures;
        private final EventThread events = new EventThread(publisher);
        private final Semaphore changes = new Semaphore(0);
        private final Thread thread = DaemonThreads.newThread("etcd-registration", this::run);
        private volatile boolean isStopped;

        /** The time in nanoseconds until which callers may still choose this instance. */
        private volatile long knownUntil = System.nanoTime();

        Worker(Instance instance) {
            this.instance = instance;
            this.put = format.write(instance);
            this.key = ServerText.printable(put.keyBytes().utf8());
            this.failures = new Failures("read and write " + properties.prefix() + instance.getServiceId() + "/");
        }

        private void run() {
            try {
                while (!isStopped) {
                    if (isReady) {
                        stayRegisteredWhileReady();
                    } else {
                        changes.acquire();
                    }
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        }

        private void stayRegisteredWhileReady() throws InterruptedException {
            try (Registration registration = etcd.leases().register(put, properties.ttl())) {
                failures.clear();
                LOG.info("registered in etcd as " + key);
                events.publish(new InstanceRegisteredEvent<>(Registrar.this, instance));
                while (isReady && !isStopped) {
                    changes.acquire();
                }
                LOG.info("deregistering " + key);
                writeAgain(registration);
            } catch (InterruptedException stopped) {
                throw stopped;
            } catch (Throwable e) {
                if (failures.add(e) && !isStopped) {
                    LOG.warn("failed to register " + key + ", will retry: " + failures.reason(e));
                }
                var _ = changes.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                return;
            }
            knownUntil = System.nanoTime() + TimeUnit.NANOSECONDS.convert(properties.shutdownDelay());
        }

        /**
         * Rewrites the key just before it is deleted, so that {@link KnownInstances} in other applications does not
         * mistake the delete for a lease expiry and keep this instance after an outage. Leaves the key alone if a newer
         * process with the same address has written it.
         */
        private void writeAgain(Registration registration) {
            try {
                etcd.withDeadline(READ_DEADLINE)
                        .kv()
                        .get(put.keyBytes().utf8())
                        .filter(entry ->
                                entry.modRevision() <= registration.position().revision())
                        .ifPresent(entry -> registration.update(entry.valueBytes()));
            } catch (EtcdException e) {
                LOG.info("other services may still discover " + key + " for a while after it deregisters: "
                        + e.getMessage());
            }
        }

        /** Deletes the key, and then waits for the shutdown delay so that callers can notice. */
        void stop() {
            isStopped = true;
            changes.release();
            try {
                thread.join(DEADLINE.toMillis());
                TimeUnit.NANOSECONDS.sleep(knownUntil - System.nanoTime());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                thread.interrupt();
                events.stop();
            }
        }
    }
}
