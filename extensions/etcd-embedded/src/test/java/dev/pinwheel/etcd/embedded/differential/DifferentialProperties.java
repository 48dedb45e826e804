package dev.pinwheel.etcd.embedded.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.RealEtcd;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AfterProperty;
import net.jqwik.api.lifecycle.BeforeProperty;

/**
 * Sends random requests to an embedded and a real etcd, and compares the responses.
 *
 * <p>The system property {@code differential.sequences} sets the number of sequences per try; the default is one.
 */
@Tag("real-etcd")
final class DifferentialProperties {
    private static final int TRIES = 20;
    private static final int SEQUENCES = Integer.getInteger("differential.sequences", 1);
    private static final int MAX_STEPS = 15;

    private final List<Runnable> closers = new ArrayList<>();
    private ComparedServer real;
    private ComparedServer embedded;

    @BeforeProperty
    void startServers() {
        RealEtcd etcd = RealEtcd.startVersion(SkipWithoutEtcd.VERSION, 1, "--enable-v2");
        closers.add(etcd::close);
        real = new ComparedServer(etcd.members().get(0).endpoint());
        EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
        closers.add(cluster::close);
        embedded = new ComparedServer(cluster.endpoints().get(0));
    }

    @AfterProperty
    void stopServers() {
        closers.forEach(Runnable::run);
    }

    /** Uses its own seed, so that it covers different sequences from the slow property below. */
    @Property(tries = 10, seed = "2", edgeCases = EdgeCasesMode.NONE)
    @AddLifecycleHook(SkipWithoutEtcd.class)
    void fixedSequences_getSameResponsesFromBoth(@ForAll("sequences") List<List<Step>> sequences)
            throws IOException, InterruptedException {
        anySequence_getsSameResponsesFromBoth(sequences);
    }

    @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
    @Tag("slow")
    @AddLifecycleHook(SkipWithoutEtcd.class)
    void anySequence_getsSameResponsesFromBoth(@ForAll("sequences") List<List<Step>> sequences)
            throws IOException, InterruptedException {
        for (List<Step> steps : sequences) {
            try (ComparedServer.Responses got = embedded.play(steps);
                    ComparedServer.Responses wanted = real.play(steps)) {
                got.awaitSameEvents(wanted);

                assertThat(got.all()).as("answers to %s", steps).isEqualTo(wanted.all());
            }
        }
    }

    @Provide
    Arbitrary<List<List<Step>>> sequences() {
        return steps().list().ofMinSize(1).ofMaxSize(MAX_STEPS).list().ofSize(SEQUENCES);
    }

    private static Arbitrary<Step> steps() {
        Arbitrary<String> keys =
                Arbitraries.of("/a", "/a/x", "/a/x/y", "/a/_s", "/b", "/b/x", "/_h", "/_h/x", "/q", "/q/z");
        Arbitrary<String> offset = Arbitraries.integers().between(0, 12).map(number -> "{+" + number + "}");
        Arbitrary<Step> reads = Combinators.combine(
                        keys,
                        Arbitraries.of(
                                "sorted=true", "recursive=true&sorted=true", "quorum=true&sorted=true&recursive=true"))
                .as((key, parameters) -> new Step("GET", key, parameters));
        Arbitrary<Step> writes = Combinators.combine(
                        keys,
                        some("value=1", "value=2", "value=", "dir=true", "value=1&dir=true"),
                        some("prevExist=true", "prevExist=false", "prevValue=1", "prevIndex={0}"),
                        some("ttl=1000", "refresh=true&ttl=500", "refresh=true", "noValueOnSuccess=true", "ttl="),
                        offset)
                .as((key, value, condition, rest, index) ->
                        new Step("PUT", key, joined(value, condition.replace("{0}", index), rest)));
        Arbitrary<Step> posts = Combinators.combine(keys, some("value=1", "dir=true", "value=2&ttl=1000"))
                .as((key, value) -> new Step("POST", key, value));
        Arbitrary<Step> deletions = Combinators.combine(
                        keys, some("recursive=true", "dir=true"), some("prevValue=1", "prevIndex={0}"), offset)
                .as((key, extent, condition, index) ->
                        new Step("DELETE", key, joined(extent, condition.replace("{0}", index))));
        Arbitrary<Step> watches = Combinators.combine(keys, some("recursive=true"), some("waitIndex={0}"), offset)
                .as((key, extent, since, index) -> new Step("WATCH", key, joined(extent, since.replace("{0}", index))));
        return Arbitraries.frequencyOf(
                Tuple.of(2, reads),
                Tuple.of(6, writes),
                Tuple.of(1, posts),
                Tuple.of(3, deletions),
                Tuple.of(2, watches));
    }

    /** Generates one of the given parameters half of the time, and an empty string otherwise. */
    private static Arbitrary<String> some(String... parameters) {
        return Arbitraries.of(parameters).optional(0.5).map(one -> one.orElse(""));
    }

    private static String joined(String... parameters) {
        return String.join(
                "&", List.of(parameters).stream().filter(one -> !one.isEmpty()).toList());
    }
}
