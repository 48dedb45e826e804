package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Scanner;
import java.util.stream.IntStream;

/**
 * The driver for {@code bin/bench-v3 scans}. It reads commands from standard input, and prints how many keys each one
 * processed. The commands are {@code fill PREFIX numbered|tree KEYS}, {@code scan PREFIX} and {@code mirror PREFIX}.
 */
public final class ScanDriver {
    private static final int BATCH = 1000;
    private static final String VALUE = "v".repeat(60);

    private ScanDriver() {}

    /** Runs the driver. The only argument is the etcd endpoint. */
    public static void main(String[] arguments) {
        try (EtcdClient etcd = EtcdClient.connect(arguments[0])) {
            Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
            while (input.hasNext()) {
                String command = input.next();
                String prefix = input.next();
                System.out.println(
                        switch (command) {
                            case "fill" -> fill(etcd.kv(), prefix, input.next().equals("tree"), input.nextInt());
                            case "scan" ->
                                etcd.kv().scan(Get.prefix(prefix)).stream().count();
                            case "mirror" -> mirror(etcd.kv(), prefix);
                            default -> throw new IllegalArgumentException("there is no command " + command);
                        });
            }
        }
    }

    private static long fill(Kv kv, String prefix, boolean isTree, int keys) {
        for (int first = 0; first < keys; first += BATCH) {
            var _ = kv.commit(Txn.when()
                    .then(IntStream.range(first, Math.min(keys, first + BATCH))
                            .mapToObj(number -> Put.of(prefix + name(number, isTree), VALUE))
                            .toArray(Put[]::new)));
        }
        return keys;
    }

    /**
     * Generates a key name. In tree mode, the names look random and are spread over directories of very different
     * sizes.
     */
    private static String name(int number, boolean isTree) {
        return isTree
                ? String.format(Locale.ROOT, "team-%d/pods/web-%08x", (int) Math.cbrt(number), number * 0x9E3779B1)
                : String.format(Locale.ROOT, "%07d", number);
    }

    private static long mirror(Kv kv, String prefix) {
        try (Mirror mirror = kv.mirror(KeyRange.prefix(prefix))) {
            return mirror.entries().size();
        }
    }
}
