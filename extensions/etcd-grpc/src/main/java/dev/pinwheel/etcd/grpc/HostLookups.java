package dev.pinwheel.etcd.grpc;

import static java.lang.System.Logger.Level.WARNING;
import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.SynchronizationContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Resolves the servers' hosts to IP addresses. DNS blocks, so lookups run on the channel's offload executor, one at a
 * time. Everything else runs in the channel's synchronization context.
 */
final class HostLookups {
    private static final System.Logger LOG = BackgroundLog.named("dev.pinwheel.etcd");

    interface Dns {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private enum State {
        IDLE,
        /** The last lookup failed for at least one host, so the next tick retries. */
        INCOMPLETE,
        RUNNING,
        /** A lookup is running, and another one has to follow it. */
        OUTDATED,
        STOPPED
    }

    /** A host keeps its last addresses when a lookup fails, so that a DNS outage doesn't drop healthy servers. */
    private record Host(List<InetAddress> addresses, boolean hasFailed) {}

    private final Dns dns;
    private final SynchronizationContext context;
    private final Executor executor;
    private final Consumer<List<EquivalentAddressGroup>> listener;
    private State state = State.IDLE;
    private List<InetSocketAddress> servers = List.of();
    private Map<String, Host> hosts = Map.of();

    HostLookups(Dns dns, NameResolver.Args args, Consumer<List<EquivalentAddressGroup>> listener) {
        this.dns = dns;
        this.context = args.getSynchronizationContext();
        this.executor = requireNonNull(args.getOffloadExecutor(), "offloadExecutor");
        this.listener = listener;
    }

    void resolve(List<InetSocketAddress> unresolved) {
        servers = unresolved;
        if (state == State.RUNNING) {
            state = State.OUTDATED;
        } else if (state == State.IDLE || state == State.INCOMPLETE) {
            state = State.RUNNING;
            Map<String, Host> previous = hosts;
            executor.execute(() -> lookUpAll(unresolved, previous));
        }
    }

    void refresh() {
        if (!servers.isEmpty()) {
            resolve(servers);
        }
    }

    void tick() {
        if (state == State.INCOMPLETE) {
            refresh();
        }
    }

    void stop() {
        state = State.STOPPED;
    }

    private void lookUpAll(List<InetSocketAddress> unresolved, Map<String, Host> previous) {
        Map<String, Host> found = new HashMap<>();
        Set<EquivalentAddressGroup> addresses = new LinkedHashSet<>();
        for (InetSocketAddress server : unresolved) {
            Host host = found.computeIfAbsent(server.getHostString(), name -> lookUp(name, previous));
            for (InetAddress address : host.addresses()) {
                addresses.add(new EquivalentAddressGroup(new InetSocketAddress(address, server.getPort())));
            }
        }
        context.execute(() -> onLookedUp(found, List.copyOf(addresses)));
    }

    private Host lookUp(String name, Map<String, Host> previous) {
        try {
            return new Host(List.of(dns.resolve(name)), false);
        } catch (UnknownHostException | RuntimeException failure) {
            Host last = previous.getOrDefault(name, new Host(List.of(), false));
            if (!last.hasFailed()) {
                LOG.log(WARNING, "the gRPC resolver cannot resolve " + ServerText.printable(name + ": " + failure));
            }
            return new Host(last.addresses(), true);
        }
    }

    private void onLookedUp(Map<String, Host> found, List<EquivalentAddressGroup> addresses) {
        if (state == State.STOPPED) {
            return;
        }
        boolean isOutdated = state == State.OUTDATED;
        hosts = found;
        state = found.values().stream().anyMatch(Host::hasFailed) ? State.INCOMPLETE : State.IDLE;
        // Even an outdated result is delivered, or else constant changes would starve the channel.
        listener.accept(addresses);
        if (isOutdated) {
            resolve(servers);
        }
    }
}
