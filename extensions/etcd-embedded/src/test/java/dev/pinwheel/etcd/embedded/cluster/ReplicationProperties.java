package dev.pinwheel.etcd.embedded.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.cluster.Scenario.Incident;
import dev.pinwheel.etcd.embedded.cluster.Scenario.Step;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;

/** Checks that, after random faults, all members have the same history and no acknowledged write is lost. */
final class ReplicationProperties {
    private static final int MAX_MEMBERS = 5;
    private static final int MAX_SIZE = 60;

    @Property
    @Tag("slow")
    void manyIncidents_loseNoAcknowledgedWrite(@ForAll("sizes") int members, @ForAll("incidents") List<Step> steps) {
        anyIncidents_loseNoAcknowledgedWrite(members, steps);
    }

    @Property(tries = 100)
    void anyIncidents_loseNoAcknowledgedWrite(@ForAll("sizes") int members, @ForAll("incidents") List<Step> steps) {
        Scenario scenario = new Scenario(members);
        steps.stream().filter(step -> step.member() < members).forEach(scenario::play);
        scenario.end();

        assertThat(scenario.conflicts()).isEmpty();
        assertThat(scenario.heard()).containsAll(scenario.acknowledged());
        for (int id = 1; id < members; id++) {
            assertThat(scenario.contents(id)).isEqualTo(scenario.contents(0));
        }
        assertThat(scenario.acknowledged())
                .allSatisfy(key -> assertThat(scenario.contents(0)).contains(key + "]"));
    }

    @Property(tries = 100)
    void anyIncidents_loseNoAcknowledgedV3Write(@ForAll("sizes") int members, @ForAll("incidents") List<Step> steps) {
        Scenario scenario = new Scenario(members);
        steps.stream().filter(step -> step.member() < members).forEach(scenario::play);
        scenario.end();

        V3Clients clients = scenario.v3();
        List<KeyValue> history = clients.history(0);
        assertThat(history).extracting(KeyValue::key).containsAll(clients.acknowledged());
        for (int id = 0; id < members; id++) {
            assertThat(clients.contents(id)).isEqualTo(clients.contents(0));
            assertThat(clients.heard(id)).as("each event once, in order").isEqualTo(history);
        }
    }

    @Provide
    Arbitrary<Integer> sizes() {
        return Arbitraries.integers().between(1, MAX_MEMBERS);
    }

    @Provide
    Arbitrary<List<Step>> incidents() {
        Arbitrary<Incident> incidents = Arbitraries.frequencyOf(
                Tuple.of(2, Arbitraries.of(Incident.class)),
                Tuple.of(2, Arbitraries.of(Incident.WRITE, Incident.WRITE_WITH_TTL)),
                Tuple.of(2, Arbitraries.of(Incident.WRITE_V3, Incident.WRITE_V3_WITH_LEASE)),
                Tuple.of(1, Arbitraries.of(Incident.PASS_TIME)));
        return Combinators.combine(Arbitraries.integers().between(0, MAX_MEMBERS - 1), incidents)
                .as(Step::new)
                .list()
                .ofMaxSize(MAX_SIZE);
    }
}
