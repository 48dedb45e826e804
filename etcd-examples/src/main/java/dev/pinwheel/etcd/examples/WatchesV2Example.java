package dev.pinwheel.etcd.examples;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** The watch example in docs/programming/v2.md. A test runs it and checks that the page matches. */
public final class WatchesV2Example {
    private WatchesV2Example() {}

    /**
     * Watches a directory, resuming from the saved position if there is one, until the thread is interrupted.
     *
     * @param etcd a client
     * @param stored the file that stores the watch position
     * @throws IOException if the position cannot be read or written
     */
    public static void follow(EtcdV2Client etcd, Path stored) throws IOException {
        // watches.md begins
        // Import the watch types from dev.pinwheel.etcd.v2.keys.
        WatchOptions options = WatchOptions.recursive().withOnGap(OnGap.RESYNC);
        if (Files.exists(stored)) {
            options = options.withFrom(WatchPosition.parse(Files.readString(stored)));
        }
        try (Watcher watcher = etcd.keys().watcher("/services", options)) {
            for (WatchEvent event : watcher) {
                switch (event) {
                    case WatchEvent.Change change ->
                        System.out.println(change.action() + " " + change.node().key());
                    case WatchEvent.Gap gap ->
                        System.out.println("may have missed changes; current state: " + gap.snapshot());
                }
                // Replace the file atomically, so that killing the process cannot leave it empty.
                Path next = Path.of(stored + ".new");
                Files.writeString(next, event.position().toString());
                Files.move(next, stored, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        // watches.md ends
    }
}
