package dev.pinwheel.etcd.benchmarks.driver;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures how long a v3 client takes to download a snapshot. */
final class SnapshotLoad {
    interface Client {
        /** Saves a snapshot, and syncs the file. */
        void snapshot(Path file) throws IOException;
    }

    private SnapshotLoad() {}

    /** Prints {@code bench snapshot 1 MICROSECONDS BYTES}. */
    static void run(Client client, PrintStream out) throws IOException {
        // Honor TMPDIR, as the Go driver does.
        Path directory = Path.of(System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
        Path file = Files.createTempFile(directory, "snapshot", ".db");
        String result;
        try {
            long begin = System.nanoTime();
            client.snapshot(file);
            result = (System.nanoTime() - begin) / 1_000 + " " + Files.size(file);
        } finally {
            // Delete the file before printing, because the driver may be killed right after it prints its last result.
            Files.delete(file);
        }
        out.println("bench snapshot 1 " + result);
    }
}
