package dev.pinwheel.etcd.micrometer;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.ClusterClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Records metrics for the calls, state and events of a v2 or v3 client. Immutable.
 *
 * <pre>{@code
 * EtcdClient etcd = new EtcdMetrics(meterRegistry).build(EtcdClient.builder().endpoints("10.0.0.1:2379"));
 * }</pre>
 */
public final class EtcdMetrics {
    private final MeterRegistry meters;
    private final @Nullable ObservationRegistry observations;
    private final String clientName;
    private final EtcdObservationConvention convention;
    private final boolean hasKeysInSpans;

    /** Records timers, gauges and counters in a registry. For traces, add {@link #withObservations}. */
    public EtcdMetrics(MeterRegistry meters) {
        this(requireNonNull(meters, "meters"), null, "etcd", new EtcdObservationConvention() {}, false);
    }

    private EtcdMetrics(
            MeterRegistry meters,
            @Nullable ObservationRegistry observations,
            String clientName,
            EtcdObservationConvention convention,
            boolean hasKeysInSpans) {
        this.meters = meters;
        this.observations = observations;
        this.clientName = clientName;
        this.convention = convention;
        this.hasKeysInSpans = hasKeysInSpans;
    }

    /**
     * Returns a copy that records each call as an observation instead of timing it directly. The registry's handlers
     * then create the spans and the timers. For percentiles, those timers need {@link #histogramBuckets()}.
     *
     * <p>A span has the tags of the call's timer. It also has {@code server.address} and {@code server.port} for the
     * endpoint that responded last, and {@code etcd.attempts.failed} with the first 16 failed attempts.
     */
    @CheckReturnValue
    public EtcdMetrics withObservations(ObservationRegistry registry) {
        return new EtcdMetrics(meters, requireNonNull(registry, "registry"), clientName, convention, hasKeysInSpans);
    }

    /**
     * Returns a copy with a different {@code client} tag. The default is {@code etcd}. Clients that share a registry
     * need different names.
     *
     * @throws IllegalArgumentException if the name is blank
     */
    @CheckReturnValue
    public EtcdMetrics withClientName(String name) {
        if (requireNonNull(name, "name").isBlank()) {
            throw new IllegalArgumentException("name must not be blank: \"" + name + "\"");
        }
        return new EtcdMetrics(meters, observations, name, convention, hasKeysInSpans);
    }

    /**
     * Returns a copy that uses the given convention to name and tag call timers and spans.
     *
     * <p>If an SQL library registers a timer with the same name as the call timer, the Prometheus registry may drop one
     * of them or fail. To resolve the conflict, rename Pinwheel's timer with this method, and update the alerts and
     * dashboard to match.
     */
    @CheckReturnValue
    public EtcdMetrics withConvention(EtcdObservationConvention convention) {
        return new EtcdMetrics(
                meters, observations, clientName, requireNonNull(convention, "convention"), hasKeysInSpans);
    }

    /**
     * Returns a copy whose spans include keys, both in the {@code etcd.call} attribute and in the exceptions of failed
     * calls. This is off by default, because keys may contain personal data.
     */
    @CheckReturnValue
    public EtcdMetrics withKeysInSpans() {
        return new EtcdMetrics(meters, observations, clientName, convention, true);
    }

    /**
     * Builds a fully instrumented client. Pass each builder only once, because this calls {@link #configure} on it, and
     * a second call would record everything twice.
     */
    public <C extends ClusterClient> C build(ClientBuilder<?, C> builder) {
        configure(builder);
        C client = builder.build();
        try {
            bind(client);
            return client;
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    /** Adds a call observer and a listener to the builder. After building the client, pass it to {@link #bind}. */
    public void configure(ClientBuilder<?, ?> builder) {
        builder.observer(
                observations == null
                        ? new CallTimers(meters, clientName, convention)
                        : new CallObservations(observations, clientName, convention, hasKeysInSpans));
        builder.listener(new EventCounters(meters, clientName));
    }

    /**
     * Registers the client's gauges, replacing those of any earlier client with the same name. They report NaN once the
     * client is closed.
     */
    public void bind(ClusterClient client) {
        new StateGauges(meters, clientName, requireNonNull(client, "client")).register();
        new EventCounters(meters, clientName).endpointsChanged(client.endpoints());
    }

    /**
     * Returns a filter that adds nine histogram buckets from 1 ms to 10 s to call timers, unless they already have
     * service level objectives. You only need it with {@link #withObservations}. Add it to the meter registry before
     * any meter is registered.
     *
     * <p>The filter matches timers by the tag {@code db.system.name=etcd}, so a custom convention must keep that tag.
     */
    public static MeterFilter histogramBuckets() {
        return new HistogramBuckets();
    }
}
