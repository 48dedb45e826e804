package dev.pinwheel.etcd.micrometer;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.ClusterClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.observation.ObservationRegistry;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Records metrics for the calls, state and events of a v2 or v3 client. Immutable.
 *
 * <pre>{@code
 * EtcdClient etcd = new EtcdMetrics(meterRegistry).build(EtcdClient.builder().endpoints("10.0.0.1:2379"));
 * }</pre>
 */
public final class EtcdMetrics {
    static final EtcdObservationConvention DEFAULT_CONVENTION = new EtcdObservationConvention() {};

    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");

    private final MeterRegistry meters;
    private final @Nullable ObservationRegistry observations;
    private final String clientName;
    private final @Nullable EtcdObservationConvention convention;
    private final boolean hasKeysInSpans;

    /** Records timers, gauges and counters in a registry. For traces, add {@link #withObservations}. */
    public EtcdMetrics(MeterRegistry meters) {
        this(requireNonNull(meters, "meters"), null, "etcd", null, false);
    }

    private EtcdMetrics(
            MeterRegistry meters,
            @Nullable ObservationRegistry observations,
            String clientName,
            @Nullable EtcdObservationConvention convention,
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
     * Returns a copy with a different {@code client} tag. The default is {@code etcd}. If an open client in the
     * registry already has the name, the next client gets a suffix, as in {@code etcd-2}, and a warning is logged.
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
     * <p>It takes precedence over a {@code GlobalObservationConvention} in the {@linkplain #withObservations
     * observation registry}, which otherwise replaces the default convention. If you rename the timer or its tags,
     * update the alerts and dashboard to match.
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

    /**
     * Adds a call observer and a listener to the builder. After building the client, pass it to {@link #bind}. Do that
     * before you configure another builder with the same client name, or the two clients share their timers and
     * counters.
     */
    public void configure(ClientBuilder<?, ?> builder) {
        String name = StateGauges.freeName(meters, clientName);
        builder.observer(
                observations == null
                        ? new CallTimers(meters, name, requireNonNullElse(convention, DEFAULT_CONVENTION))
                        : new CallObservations(observations, name, convention, hasKeysInSpans));
        builder.listener(new EventCounters(meters, name));
    }

    /**
     * Registers the client's gauges. Call it once for each client. The gauges report NaN once the client is closed,
     * until a new client takes over its {@linkplain #withClientName name}.
     */
    public void bind(ClusterClient client) {
        requireNonNull(client, "client");
        String name;
        synchronized (meters) { // Otherwise, two clients that start together could both find the name free.
            name = StateGauges.freeName(meters, clientName);
            new StateGauges(meters, name, client).register();
        }
        if (!name.equals(clientName)) {
            LOG.log(
                    Level.WARNING,
                    "another open client is named \"" + clientName
                            + "\", so this client's metrics have the tag client=\"" + name
                            + "\". To choose the names yourself, use EtcdMetrics.withClientName");
        }
        new EventCounters(meters, name).endpointsChanged(client.endpoints());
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
