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
 * Records the calls, the state and the events of a client of either API. Immutable.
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
     * Returns a copy that makes each call an observation, instead of timing it. The registry's handlers then create the
     * spans and the timers. For percentiles, those timers need {@link #histogramBuckets()}.
     *
     * <p>A span has the tags of the call's timer. It also has {@code server.address} and {@code server.port} for the
     * endpoint that answered last, and {@code etcd.attempts.failed} with the first 16 failed attempts.
     */
    @CheckReturnValue
    public EtcdMetrics withObservations(ObservationRegistry registry) {
        return new EtcdMetrics(meters, requireNonNull(registry, "registry"), clientName, convention, hasKeysInSpans);
    }

    /**
     * Returns a copy with another value of the tag {@code client}. The default is {@code etcd}. Clients that share a
     * registry need different names.
     *
     * @throws IllegalArgumentException if the name is blank
     */
    @CheckReturnValue
    public EtcdMetrics withClientName(String name) {
        if (requireNonNull(name, "name").isBlank()) {
            throw new IllegalArgumentException("the client's name \"" + name + "\" is blank; use one such as \"etcd\"");
        }
        return new EtcdMetrics(meters, observations, name, convention, hasKeysInSpans);
    }

    /** Returns a copy that gives the timers and spans of calls other names or tags. */
    @CheckReturnValue
    public EtcdMetrics withConvention(EtcdObservationConvention convention) {
        return new EtcdMetrics(
                meters, observations, clientName, requireNonNull(convention, "convention"), hasKeysInSpans);
    }

    /**
     * Returns a copy whose spans show keys: in the attribute {@code etcd.call}, and in the exceptions of failed calls.
     * Off by default, because keys can be personal data.
     */
    @CheckReturnValue
    public EtcdMetrics withKeysInSpans() {
        return new EtcdMetrics(meters, observations, clientName, convention, true);
    }

    /** Builds a client with all metrics. Use a builder only once, because this calls {@link #configure}. */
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

    /** Adds an observer of calls and a listener to a builder. Pass its client to {@link #bind} afterwards. */
    public void configure(ClientBuilder<?, ?> builder) {
        builder.observer(
                observations == null
                        ? new CallTimers(meters, clientName, convention)
                        : new CallObservations(observations, clientName, convention, hasKeysInSpans));
        builder.listener(new EventCounters(meters, clientName));
    }

    /**
     * Registers the gauges of a client. They replace those of an earlier client with the same name, and have the value
     * NaN after the client is closed.
     */
    public void bind(ClusterClient client) {
        new StateGauges(meters, clientName, requireNonNull(client, "client")).register();
        new EventCounters(meters, clientName).endpointsChanged(client.endpoints());
    }

    /**
     * Returns a filter that gives the timer of calls nine buckets from 1 ms to 10 s, unless it has others. Only
     * {@link #withObservations} needs it: add it to the meter registry before the first meter is registered.
     */
    public static MeterFilter histogramBuckets() {
        return new HistogramBuckets();
    }
}
