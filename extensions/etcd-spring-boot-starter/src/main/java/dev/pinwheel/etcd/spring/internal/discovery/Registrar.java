package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.spi.ServerText;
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
 * Keeps this instance in etcd while it accepts traffic. A thread does that, so an outage delays neither the start nor a
 * change of the readiness. In the default phase, Spring stops this bean before the web server's graceful shutdown.
 */
final class Registrar implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
    private static final Log LOG = LogFactory.getLog(Registrar.class);
    private static final long PAUSE_MILLIS = 1_000;

    /** Limits how long an outage delays the shutdown. */
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private final EtcdClient etcd;
    private final DiscoveryProperties properties;
    private final EndpointFormat format;
    private final LocalInstance local;
    private final ApplicationEventPublisher events;
    private volatile boolean isReady;
    private volatile @Nullable Worker worker;

    Registrar(EtcdClient etcd, DiscoveryProperties properties, LocalInstance local, ApplicationEventPublisher events) {
        this.etcd = etcd.withDeadline(DEADLINE);
        this.properties = properties;
        this.format = new EndpointFormat(properties.prefix(), JsonParserFactory.getJsonParser());
        this.local = local;
        this.events = events;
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
            LOG.info("this application does not register in etcd, because it has no web server; for another server,"
                    + " set " + DiscoveryProperties.PREFIX + ".port");
        } else if (worker == null) {
            Worker started = new Worker(instance.get());
            worker = started;
            started.thread.setDaemon(true);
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

    /** The work from one start to the next stop. */
    private final class Worker {
        private final Instance instance;
        private final Put put;
        private final String key;
        private final Semaphore changes = new Semaphore(0);
        private final Thread thread = new Thread(this::run, "etcd-registration");
        private volatile boolean isStopped;

        /** The time in nanoseconds until which callers may still choose this instance. */
        private volatile long knownUntil = System.nanoTime();

        private boolean hasFailed;

        Worker(Instance instance) {
            this.instance = instance;
            this.put = format.write(instance);
            this.key = ServerText.printable(put.keyBytes().utf8());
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

        @SuppressWarnings("try") // The registration only has to stay open.
        private void stayRegisteredWhileReady() throws InterruptedException {
            try (Registration unused = etcd.leases().register(put, properties.ttl())) {
                hasFailed = false;
                LOG.info("registered in etcd as " + key);
                announce();
                while (isReady && !isStopped) {
                    changes.acquire();
                }
                LOG.info("ending the registration of " + key);
            } catch (InterruptedException stopped) {
                throw stopped;
            } catch (Throwable e) {
                if (!hasFailed && !isStopped) {
                    LOG.warn("cannot register " + key + " for now, and will try again: " + Failures.reason(e));
                }
                hasFailed = true;
                boolean unused = changes.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                return;
            }
            knownUntil = System.nanoTime() + properties.shutdownDelay().toNanos();
        }

        private void announce() {
            try {
                events.publishEvent(new InstanceRegisteredEvent<>(Registrar.this, instance));
            } catch (Throwable e) {
                LOG.warn("a listener for InstanceRegisteredEvent has failed", e);
            }
            Thread.interrupted(); // A listener's interrupt must not end the thread. That of stop() comes with
            // isStopped.
        }

        /** Deletes the key, and gives the callers time to learn of that. */
        void stop() {
            isStopped = true;
            changes.release();
            try {
                thread.join(DEADLINE.toMillis() + PAUSE_MILLIS);
                TimeUnit.NANOSECONDS.sleep(knownUntil - System.nanoTime());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                thread.interrupt();
            }
        }
    }
}
