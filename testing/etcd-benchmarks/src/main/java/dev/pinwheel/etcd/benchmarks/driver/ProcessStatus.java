package dev.pinwheel.etcd.benchmarks.driver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads this process's statistics from {@code /proc}. All values are 0 on systems other than Linux. */
final class ProcessStatus {
    private ProcessStatus() {}

    /** Returns the process's thread count, including JVM-internal threads. */
    static long threads() {
        return field("Threads:");
    }

    static long residentKb() {
        return field("VmRSS:");
    }

    static long peakResidentKb() {
        return field("VmHWM:");
    }

    private static long field(String name) {
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith(name))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElse(0);
        } catch (IOException notLinux) {
            return 0;
        }
    }
}
