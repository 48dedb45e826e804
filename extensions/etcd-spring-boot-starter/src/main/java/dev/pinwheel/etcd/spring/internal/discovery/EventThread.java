package dev.pinwheel.etcd.spring.internal.discovery;

import dev.pinwheel.etcd.spring.internal.client.DaemonThreads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Publishes one kind of event on a separate thread, so that a slow listener cannot delay discovery or registration.
 * While listeners are busy, only the latest event is queued. The thread exits when idle.
 */
final class EventThread {
    private final ApplicationEventPublisher publisher;
    private final ThreadPoolExecutor executor;

    EventThread(ApplicationEventPublisher publisher) {
        this.publisher = publisher;
        AtomicInteger count = new AtomicInteger();
        ThreadFactory threads = work -> DaemonThreads.newThread("etcd-events-" + count.incrementAndGet(), work);
        executor = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                threads,
                new ThreadPoolExecutor.DiscardOldestPolicy());
    }

    void publish(ApplicationEvent event) {
        executor.execute(() -> {
            try {
                publisher.publishEvent(event);
            } catch (Throwable e) {
                LogFactory.getLog(EventThread.class)
                        .warn("a listener for " + event.getClass().getSimpleName() + " threw an exception", e);
            }
        });
    }

    /** Interrupts a listener that still runs, and drops later events. */
    void stop() {
        executor.shutdownNow();
    }
}
