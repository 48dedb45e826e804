package dev.pinwheel.etcd.micrometer;

import dev.pinwheel.etcd.CallObserver;
import io.micrometer.common.KeyValues;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Times calls without an observation registry. */
final class CallTimers implements CallObserver {
    private final MeterRegistry registry;
    private final String clientName;
    private final EtcdObservationConvention general;
    private final Map<KeyValues, Timer> timers = new ConcurrentHashMap<>();

    CallTimers(MeterRegistry registry, String clientName, EtcdObservationConvention general) {
        this.registry = registry;
        this.clientName = clientName;
        this.general = general;
    }

    @Override
    public Observation started(Call call) {
        Timer.Sample sample = Timer.start(registry);
        return result -> sample.stop(timer(call, result));
    }

    private Timer timer(Call call, Result result) {
        EtcdCallContext context = new EtcdCallContext(call, clientName);
        context.ended(result);
        EtcdObservationConvention convention = LockConvention.choose(call, general);
        KeyValues tags = convention.getLowCardinalityKeyValues(context);
        Timer timer = timers.get(tags);
        if (timer == null) {
            Timer.Builder builder = Timer.builder(convention.getName());
            tags.forEach(tag -> builder.tag(tag.getKey(), tag.getValue()));
            if (!call.waitsForLock()) {
                builder.serviceLevelObjectives(HistogramBuckets.limits());
            }
            timer = builder.register(registry);
            timers.put(tags, timer);
        }
        return timer;
    }
}
