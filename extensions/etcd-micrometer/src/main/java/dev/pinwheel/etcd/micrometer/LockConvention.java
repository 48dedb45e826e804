package dev.pinwheel.etcd.micrometer;

import dev.pinwheel.etcd.CallObserver.Call;
import dev.pinwheel.etcd.CallObserver.Result;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;

/** Records lock acquisitions in a separate timer, because their waits would distort the percentiles of other calls. */
record LockConvention(EtcdObservationConvention general) implements EtcdObservationConvention {
    static final String NAME = "etcd.client.lock.acquire";

    static EtcdObservationConvention choose(Call call, EtcdObservationConvention general) {
        return call.waitsForLock() ? new LockConvention(general) : general;
    }

    @Override
    public String getName() {
        return NAME;
    }

    @Override
    public String getContextualName(EtcdCallContext context) {
        return general.getContextualName(context);
    }

    @Override
    public KeyValues getLowCardinalityKeyValues(EtcdCallContext context) {
        return general.getLowCardinalityKeyValues(context).and(outcomeTag(context));
    }

    @Override
    public KeyValues getHighCardinalityKeyValues(EtcdCallContext context) {
        return general.getHighCardinalityKeyValues(context);
    }

    static KeyValue outcomeTag(EtcdCallContext context) {
        return KeyValue.of(
                "outcome", context.result().map(LockConvention::outcome).orElse("none"));
    }

    private static String outcome(Result result) {
        if (result.failure().isPresent()) {
            return "failed";
        }
        return result.gaveUp() ? "timeout" : "acquired";
    }
}
