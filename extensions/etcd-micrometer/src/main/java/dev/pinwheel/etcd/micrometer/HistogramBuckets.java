package dev.pinwheel.etcd.micrometer;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import java.time.Duration;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Gives call timers the histogram buckets that OpenTelemetry recommends for databases. */
final class HistogramBuckets implements MeterFilter {

    static Duration[] limits() {
        return LongStream.of(1, 5, 10, 50, 100, 500, 1_000, 5_000, 10_000)
                .mapToObj(Duration::ofMillis)
                .toArray(Duration[]::new);
    }

    @Override
    public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
        if (id.getType() != Meter.Type.TIMER
                || !"etcd".equals(id.getTag("db.system.name"))
                || id.getName().equals(LockConvention.NAME)) {
            return config;
        }
        return config.merge(DistributionStatisticConfig.builder()
                .serviceLevelObjectives(
                        Stream.of(limits()).mapToDouble(Duration::toNanos).toArray())
                .build());
    }
}
