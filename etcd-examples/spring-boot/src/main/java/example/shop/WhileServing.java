package example.shop;

import dev.pinwheel.etcd.EtcdException;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/**
 * Runs a task on a thread of its own, so that an outage of etcd does not delay the start. In the default phase, Spring
 * starts it after the web server, and stops it before the server's graceful shutdown.
 */
abstract class WhileServing implements SmartLifecycle {
    private static final long WAIT_MILLIS = 5_000;

    private final Environment environment;
    private volatile Thread thread;

    WhileServing(Environment environment) {
        this.environment = environment;
    }

    /** Works until the thread is interrupted. Is called again after an {@link EtcdException}. */
    abstract void run(String address) throws InterruptedException;

    @Override
    public void start() {
        // Set instance.host to the address at which others reach this instance.
        String address = environment.resolvePlaceholders("${instance.host:localhost}:${local.server.port:0}");
        thread = new Thread(() -> repeat(address), getClass().getSimpleName());
        thread.setDaemon(true);
        thread.start();
    }

    private void repeat(String address) {
        try {
            for (boolean isFirst = true; isRunning(); isFirst = false) {
                try {
                    run(address);
                } catch (EtcdException e) {
                    if (isFirst && isRunning()) {
                        LoggerFactory.getLogger(getClass()).warn("waiting for etcd: {}", e.getMessage());
                    }
                    Thread.sleep(WAIT_MILLIS);
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void stop() {
        Thread last = thread;
        thread = null;
        last.interrupt();
        try {
            last.join(WAIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return thread != null;
    }
}
