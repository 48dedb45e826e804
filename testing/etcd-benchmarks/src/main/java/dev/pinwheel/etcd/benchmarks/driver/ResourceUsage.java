package dev.pinwheel.etcd.benchmarks.driver;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;

/**
 * A snapshot of the process's cumulative resource usage.
 *
 * @param cpuNanos the user and system CPU time across all cores
 * @param allocatedBytes the heap bytes that all threads have allocated
 */
record ResourceUsage(long nanos, long cpuNanos, long collections, long collectionMillis, long allocatedBytes) {

    static ResourceUsage now() {
        long collections = 0;
        long collectionMillis = 0;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += Math.max(0, collector.getCollectionCount());
            collectionMillis += Math.max(0, collector.getCollectionTime());
        }
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long allocated = ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
        return new ResourceUsage(
                System.nanoTime(), system.getProcessCpuTime(), collections, collectionMillis, allocated);
    }

    /** Returns the resources used since an earlier snapshot. */
    ResourceUsage since(ResourceUsage earlier) {
        return new ResourceUsage(
                nanos - earlier.nanos,
                cpuNanos - earlier.cpuNanos,
                collections - earlier.collections,
                collectionMillis - earlier.collectionMillis,
                allocatedBytes - earlier.allocatedBytes);
    }
}
