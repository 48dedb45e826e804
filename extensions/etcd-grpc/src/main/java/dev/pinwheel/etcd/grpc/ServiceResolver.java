package dev.pinwheel.etcd.grpc;

import static java.lang.System.Logger.Level.WARNING;
import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import dev.pinwheel.etcd.v3.watch.Mirror;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one channel's addresses current: {@link ServiceWatch} supplies the servers, and {@link HostLookups} resolves
 * them. Runs in the channel's synchronization context, and so never blocks.
 */
final class ServiceResolver extends NameResolver implements ServiceWatch.Listener {
    private static final System.Logger LOG = BackgroundLog.named("dev.pinwheel.etcd");

    /** Paces outage detection and retries. gRPC's own retries can be two minutes apart. */
    private static final long TICK_SECONDS = 1;

    private final String service;
    private final String printablePrefix;
    private final Args args;
    private final ServiceWatch watch;
    private final HostLookups lookups;
    private @Nullable Listener2 channel;
    private @Nullable ScheduledHandle nextTick;
    private List<EquivalentAddressGroup> addresses = List.of();

    /** The problem that was reported last. Each is reported only once, because gRPC logs every error. */
    private String problem = "";

    ServiceResolver(String service, Args args, Supplier<Mirror> mirrors, HostLookups.Dns dns, LongSupplier clock) {
        this.service = service;
        this.printablePrefix = ServerText.printable(Entries.prefix(service));
        this.args = args;
        this.watch = new ServiceWatch(service, mirrors, clock, args, this);
        this.lookups = new HostLookups(dns, args, this::onAddresses);
    }

    @Override
    public String getServiceAuthority() {
        return URLEncoder.encode(service.substring(service.lastIndexOf('/') + 1), StandardCharsets.UTF_8);
    }

    @Override
    public void start(Listener2 listener) {
        channel = listener;
        tick();
    }

    /** Asks DNS again. The watch already keeps the entries current. */
    @Override
    public void refresh() {
        lookups.refresh();
    }

    @Override
    public void shutdown() {
        watch.stop();
        lookups.stop();
        if (nextTick != null) {
            nextTick.cancel();
        }
    }

    private void tick() {
        if (!watch.isStopped()) {
            nextTick = args.getSynchronizationContext()
                    .schedule(this::tick, TICK_SECONDS, TimeUnit.SECONDS, args.getScheduledExecutorService());
            watch.tick();
            lookups.tick();
        }
    }

    @Override
    public void onServers(List<InetSocketAddress> unresolved) {
        if (!addresses.isEmpty()) {
            problem = "";
        }
        lookups.resolve(unresolved);
    }

    @Override
    public void onReadFailed(Throwable failure) {
        String reason = watch.isStopped() ? ", because the etcd client is closed" : "";
        report("cannot read " + printablePrefix + " from etcd" + reason, failure);
    }

    private void onAddresses(List<EquivalentAddressGroup> found) {
        if (!found.equals(addresses)) {
            addresses = found;
            problem = "";
            if (found.isEmpty()) {
                disconnect();
            }
            requireNonNull(channel).onResult(result().build());
        }
        if (found.isEmpty()) {
            report("found no usable entry under " + printablePrefix + " in etcd", null);
        }
    }

    /**
     * Makes the channel drop its connections. Policies such as round_robin reject an empty address list and keep using
     * the old servers, so replace the policy for a moment. The next result restores the channel's own configuration.
     */
    private void disconnect() {
        ConfigOrError pickFirst =
                args.getServiceConfigParser().parseServiceConfig(Map.of("loadBalancingPolicy", "pick_first"));
        requireNonNull(channel).onResult(result().setServiceConfig(pickFirst).build());
    }

    @SuppressWarnings("deprecation") // Older versions of grpc-java only have setAddresses.
    private ResolutionResult.Builder result() {
        return ResolutionResult.newBuilder().setAddresses(addresses);
    }

    private void report(String description, @Nullable Throwable cause) {
        if (description.equals(problem)) {
            return;
        }
        problem = description;
        if (addresses.isEmpty()) {
            requireNonNull(channel)
                    .onError(Status.UNAVAILABLE.withDescription(description).withCause(cause));
        } else {
            // onError would make pick_first close its working connection.
            LOG.log(
                    WARNING,
                    "the gRPC resolver " + description + "; the channel will keep using its last known addresses",
                    cause);
        }
    }
}
