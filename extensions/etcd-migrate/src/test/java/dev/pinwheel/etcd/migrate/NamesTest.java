package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that special characters in key names are escaped wherever the command prints them. */
class NamesTest extends WithCluster {
    private static final String NAME = "a\nb\u009b\u202e\u2028\udb40\udc01\\x0aü";
    private static final String SHOWN = "a\\x0ab\\x9b\\u202e\\u2028\\U000e0001\\\\x0aü";

    @Test
    void comparison_escapesNames() {
        set("a=1");
        follow(plan).close();
        set(NAME + "=1");

        assertThat(run("--from=/app", "--verify").output()).contains("\n  /app/" + SHOWN + "\n");
        assertThat(run("--from=/app", "--verify", "--json").output())
                .contains("[\"/app/a\\nb\\u009b\\u202e\\u2028\\udb40\\udc01\\\\x0aü\"]");
    }

    @Test
    void errors_escapeNames() {
        set(NAME + "/a=1");
        MigrationPlan tooLarge = committingWith(txn -> {
            if (kv.get(STATE).isPresent()) {
                throw new RefusedException(RefusedException.Reason.TOO_LARGE, "too large");
            }
            return kv.commit(txn);
        });

        assertRefused(() -> follow(tooLarge), "/app/" + SHOWN + "/a is too large");
        assertThat(run("--from=/x" + NAME).output()).contains("directory /x" + SHOWN + " not found");
        assertThat(run("--from=/app", "--hidden=/" + NAME).output()).contains(SHOWN);
        assertThat(run("--" + NAME).output()).contains(SHOWN);
    }

    @Test
    void namesThatAreLeft_canBePastedIntoAUrl() {
        set("a=1");
        follow(plan).close();
        plan.verify();
        keys.set("/app/page", "1", SetOptions.ttl(HOUR));
        List.of("db%2Feu", "page?id", "page#1", "it's $(x) [1-2]+*", NAME).forEach(name -> set(name + "=late"));

        String printed = run("--from=/app", "--delete-source").output();

        List<String> names = printed.substring(printed.indexOf("written after --verify"))
                .lines()
                .filter(line -> line.startsWith("  "))
                .map(String::strip)
                .toList();
        assertThat(names).hasSize(5).allMatch(name -> name.matches("[\\w/%.-]+"));
        names.forEach(name -> v2.call(RawRequest.of("DELETE", "/v2/keys" + name + "?dir=true")));
        assertThat(keys.get("/app").node().nodes()).map(Node::key).containsExactly("/app/page");
    }
}
