package dev.pinwheel.etcd.benchmarks.driver;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * A snapshot of the process's cumulative resource usage.
 *
 * @param cpuNanos the user and system CPU time across all cores
 * @param allocated the heap bytes allocated, by thread ID. On Java 21 and later, this has a single entry with the
 *     total, which includes terminated threads.
 */
record ResourceUsage(long nanos, long cpuNanos, long collections, long collectionMillis, Map<Long, Long> allocated) {

    static ResourceUsage now() {
        long collections = 0;
        long collectionMillis = 0;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += Math.max(0, collector.getCollectionCount());
            collectionMillis += Math.max(0, collector.getCollectionTime());
        }
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return new ResourceUsage(
                System.nanoTime(), system.getProcessCpuTime(), collections, collectionMillis, allocatedNow());
    }

    /** Returns the resources used since an earlier snapshot. */
    ResourceUsage since(ResourceUsage earlier) {
        Map<Long, Long> difference = new HashMap<>(allocated);
        difference.replaceAll((thread, bytes) -> bytes - earlier.allocated.getOrDefault(thread, 0L));
        return new ResourceUsage(
                nanos - earlier.nanos,
                cpuNanos - earlier.cpuNanos,
                collections - earlier.collections,
                collectionMillis - earlier.collectionMillis,
                difference);
    }

    long allocatedBytes() {
        return allocated.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<Long, Long> allocatedNow() {
        try {
            // Read the attribute by name, because this code is compiled for Java 17, which has no getter for it.
            Object total = ManagementFactory.getPlatformMBeanServer()
                    .getAttribute(new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
            return Map.of(0L, (Long) total);
        } catch (JMException java17) {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            Map<Long, Long> byThread = new HashMap<>();
            for (long id : threads.getAllThreadIds()) {
                byThread.put(id, Math.max(0, threads.getThreadAllocatedBytes(id)));
            }
            return Map.copyOf(byThread);
        }
    }
}
