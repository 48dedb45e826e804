package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.v3.kv.Kv;

/** The get and put workers of {@link FaultWorkload}. */
record SingleCalls(Kv reads, Kv writes, ResultLog log) {

    void get() {
        ResultLog.Entry entry = log.begin("get");
        try {
            reads.get("/reader");
            entry.end("ok", "-", "-");
        } catch (EtcdException failure) {
            entry.fail(failure);
        }
    }

    /**
     * Writes a new key each time, so that the history of the cluster shows which writes were applied, and how often.
     */
    void put(long number) {
        String key = "/put/" + number;
        String value = "p" + number;
        ResultLog.Entry entry = log.begin("put");
        try {
            writes.put(key, value);
            entry.end("ok", key, value);
        } catch (EtcdException failure) {
            entry.fail(outcome(failure), key, value, failure);
        }
    }

    static String outcome(EtcdException failure) {
        return failure.outcome() == Outcome.NOT_APPLIED ? "failed" : "unknown";
    }
}
