package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Optional;

/** Updates a key with compare-and-swap, expecting the last value that this worker saw. Not thread-safe. */
final class Counter implements FaultWorkload.Step {
    private static final String KEY = "/counter";

    private final Kv kv;
    private final ResultLog log;
    private Optional<String> known = Optional.empty();

    Counter(Kv kv, ResultLog log) {
        this.kv = kv;
        this.log = log;
    }

    @Override
    public void run(long number) {
        known = known.isEmpty() ? read() : change(known.get(), "c" + number);
    }

    /** Reads the counter, and creates it if it is missing. Returns empty if it was missing or a call failed. */
    private Optional<String> read() {
        try {
            Optional<String> value = kv.get(KEY).map(KeyValue::value);
            if (value.isEmpty()) {
                kv.put(KEY, "c0");
            }
            return value;
        } catch (EtcdException unavailable) {
            return Optional.empty();
        }
    }

    private Optional<String> change(String from, String to) {
        ResultLog.Entry entry = log.begin("cas");
        try {
            Txn.Result result = kv.commit(
                    Txn.when(Condition.valueIs(KEY, from)).then(Put.of(KEY, to)).otherwise(Get.key(KEY)));
            entry.end(result.succeeded() ? "ok" : "refused", KEY, to);
            return result.succeeded() ? Optional.of(to) : result.get(0).first().map(KeyValue::value);
        } catch (EtcdException failure) {
            entry.fail(SingleCalls.outcome(failure), KEY, to, failure);
            return Optional.empty();
        }
    }
}
