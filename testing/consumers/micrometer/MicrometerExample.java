package example;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.micrometer.EtcdMetrics;
import dev.pinwheel.etcd.v3.EtcdClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;

/** Checks that the client times its calls, with and without observations. */
public final class MicrometerExample {
    private MicrometerExample() {}

    public static void main(String[] args) {
        Example.main(args);

        MeterRegistry plain = new SimpleMeterRegistry();
        plain.config().meterFilter(EtcdMetrics.histogramBuckets());
        requireTimedCall(new EtcdMetrics(plain), plain);

        MeterRegistry observed = new SimpleMeterRegistry();
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(observed));
        requireTimedCall(new EtcdMetrics(observed).withObservations(observations), observed);
    }

    private static void requireTimedCall(EtcdMetrics metrics, MeterRegistry registry) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = metrics.build(EtcdClient.builder().endpoints(cluster.endpoints()))) {
            etcd.kv().put("greeting", "hello");
            if (registry.get("etcd.client.operation.duration").timer().count() != 1) {
                throw new IllegalStateException("the put was not timed");
            }
        }
    }
}
