package dev.pinwheel.etcd.migrate.command;

import dev.pinwheel.etcd.migrate.internal.Text;
import dev.pinwheel.etcd.pem.PemPaths;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The options of the command. Messages never repeat a value that could be a password or a key. */
final class Arguments {
    static final String HELP = """
            migrate-v2 --endpoints URL,... --from DIRECTORY [--verify | --delete-source | --check-upgrade] [OPTION...]
            Copies a directory of etcd's v2 API to the v3 API, and follows its changes until Ctrl-C. docs/migration/v2-to-v3.md has the steps.
            --verify                compares both sides instead, and names the first differences
            --delete-source         ends the copy for good, and deletes the v2 keys that have not changed since --verify
            --check-upgrade         looks for keys in all of v2 that would stop etcd 3.6, also for hidden ones with a TTL
            --to-endpoints URL,...  the cluster for v3; by default the same one, with the same certificates
            --to-prefix PREFIX/     replaces DIRECTORY/ in the names
            --hidden PATH           also copies this hidden key or directory, such as /app/_x; can be repeated
            --ttl                   also copies keys with a time to live, with leases
            --overwrite             replaces keys that v3 had before the first start
            --json                  prints one JSON object a line, with all names
            --timeout SECONDS       how long to wait for one response; 30 by default
            For v2: --cacert FILE, --cert FILE --key FILE, --user NAME --password-file FILE
            For v3: --to-cacert FILE, --to-cert FILE --to-key FILE, --to-user NAME --to-password-file FILE
            Exit status: 0 done, 1 keys differ or are left, 2 wrong arguments, 3 failed.
            """;

    private static final Set<String> FLAGS =
            Set.of("--verify", "--delete-source", "--check-upgrade", "--ttl", "--overwrite", "--json", "--help");
    private static final Set<String> WITH_VALUE = Set.of(
            "--endpoints",
            "--from",
            "--hidden",
            "--timeout",
            "--cacert",
            "--cert",
            "--key",
            "--user",
            "--password-file",
            "--to-endpoints",
            "--to-prefix",
            "--to-cacert",
            "--to-cert",
            "--to-key",
            "--to-user",
            "--to-password-file");

    private final Map<String, List<String>> values = new HashMap<>();

    Arguments(List<String> words) {
        Deque<String> rest = new ArrayDeque<>(words);
        while (!rest.isEmpty()) {
            String[] word = rest.remove().split("=", 2);
            String name = word[0];
            require(
                    name.startsWith("--") && !PemPaths.mayContainKey(name),
                    "argument " + (words.size() - rest.size()) + " is not an option");
            require(FLAGS.contains(name) || WITH_VALUE.contains(name), "there is no option " + name);
            require(!has(name) || name.equals("--hidden"), "option " + name + " is given twice");
            String value = "";
            if (word.length == 2) {
                require(WITH_VALUE.contains(name), "option " + name + " takes no value");
                value = word[1];
            } else if (WITH_VALUE.contains(name)) {
                require(!rest.isEmpty() && !rest.element().startsWith("--"), "option " + name + " has no value");
                value = rest.remove();
            }
            // The JVM substitutes U+FFFD for bytes that are invalid in the locale's encoding.
            require(
                    value.indexOf('\uFFFD') < 0,
                    "Java could not decode the value of " + name
                            + "; pass it as UTF-8 and set a UTF-8 locale, such as LC_ALL=C.UTF-8");
            values.computeIfAbsent(name, first -> new ArrayList<>()).add(value);
        }
        List<String> steps = Stream.of("--verify", "--delete-source", "--check-upgrade")
                .filter(this::has)
                .limit(2)
                .toList();
        require(steps.size() < 2, "give " + String.join(" or ", steps) + ", not both");
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    String get(String name) {
        require(has(name), "option " + name + " is missing");
        return all(name).get(0);
    }

    static void require(boolean condition, String mistake) {
        if (!condition) {
            throw new IllegalArgumentException(Text.escaped(mistake));
        }
    }
}
