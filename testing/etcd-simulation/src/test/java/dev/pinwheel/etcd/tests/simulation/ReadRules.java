package dev.pinwheel.etcd.tests.simulation;

import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.OUTCOMES_ARE_TRUE;

/** Checks that a client with monotonic reads never reads an older state than it has seen (F16). */
final class ReadRules {
    private ReadRules() {}

    static void check(Judge judge) {
        for (ReadUsages.WithoutQuorum read : judge.journal.notes(ReadUsages.WithoutQuorum.class)) {
            judge.require(
                    read.revision() >= read.seen()
                            || !judge.journal.settings.get(read.call().client).hasMonotonicReads()
                            || !judge.knowsPastOf(read.call()),
                    OUTCOMES_ARE_TRUE,
                    "a monotonic read goes back in time",
                    read);
        }
    }
}
