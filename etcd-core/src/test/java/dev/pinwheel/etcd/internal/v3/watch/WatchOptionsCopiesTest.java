package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.next;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.internal.v3.wire.WatchRequests;
import dev.pinwheel.etcd.testing.Options;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the classes that copy the {@link WatchOptions} that are sent to etcd, and would drop one that they don't know.
 */
class WatchOptionsCopiesTest {
    private static final KeyRange KEY = KeyRange.key("a");
    private static final WatchOptions PLAIN = WatchOptions.after(4);

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.client();
    private final List<Watcher> watchers = new ArrayList<>();

    static Stream<Named<WatchOptions>> sentOptions() {
        return Options.each(WatchOptions.class, () -> PLAIN, Set.of())
                .filter(options -> !Arrays.equals(encode(options.getPayload()), encode(PLAIN)));
    }

    private static byte[] encode(WatchOptions options) {
        return WatchRequests.create(1, Namespace.NONE, KEY, options, 1, false);
    }

    @AfterEach
    void close() {
        watchers.forEach(Watcher::close);
        client.close();
    }

    @ParameterizedTest
    @MethodSource("sentOptions")
    void watchWithAnotherOption_isNotShared(WatchOptions options) throws InterruptedException {
        watchers.add(client.kv().watch(KEY, PLAIN));
        ScriptedStream server = requested(etcd).send(created(FIRST, 9));
        watchers.add(client.kv().watch(KEY, options));
        next(server);
        server.send(created(FIRST + 1, 9));
        watchers.add(client.kv().watch(KEY, PLAIN));
        next(server);
        server.send(created(FIRST + 2, 9));

        // The client cancels a server-side watch when it can share another, so only the third may be cancelled.
        assertThat(next(server))
                .as("WatchGroups.Remainder must include the option")
                .isEqualTo(new Request(Request.Kind.CANCEL, FIRST + 2));
    }
}
