package dev.pinwheel.etcd.embedded.api.v3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.embedded.junit.EmbeddedEtcdExtension;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that jetcd works with the embedded cluster. */
@Tag("slow")
class JetcdTest {
    // embedded.md begins
    @RegisterExtension
    final EmbeddedEtcdExtension etcd = EmbeddedEtcdExtension.withMembers(3);

    @Test
    void valueSurvivesTheLossOfAMember(EmbeddedEtcd cluster) throws Exception {
        ByteSequence key = ByteSequence.from("greeting", UTF_8);
        try (Client client = Client.builder().endpoints(cluster.endpoints()).build()) {
            client.getKVClient().put(key, ByteSequence.from("hello", UTF_8)).get();
        }
        cluster.members().get(2).kill();
        // Use a new client, because jetcd doesn't retry a read whose connection closes just as it is sent.
        try (Client client = Client.builder().endpoints(cluster.endpoints()).build()) {
            GetResponse response = client.getKVClient().get(key).get();
            assertEquals("hello", response.getKvs().get(0).getValue().toString(UTF_8));
        }
    }
    // embedded.md ends

    @Test
    void leaseTransactionAndWatch_workTogether(EmbeddedEtcd cluster) throws Exception {
        ByteSequence key = ByteSequence.from("job", UTF_8);
        ByteSequence value = ByteSequence.from("mine", UTF_8);
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        // Watch from revision 1, because jetcd may not create the watch until after the transaction.
        WatchOption fromStart = WatchOption.builder().withRevision(1).build();
        try (Client client = Client.builder().endpoints(cluster.endpoints()).build();
                Watch.Watcher _ = client.getWatchClient()
                        .watch(key, fromStart, response -> events.addAll(response.getEvents()))) {
            long lease = client.getLeaseClient().grant(60).get().getID();
            assertTrue(client.getKVClient()
                    .txn()
                    .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0)))
                    .Then(Op.put(
                            key, value, PutOption.builder().withLeaseId(lease).build()))
                    .commit()
                    .get()
                    .isSucceeded());
            assertEquals(WatchEvent.EventType.PUT, next(events));
            client.getLeaseClient().revoke(lease).get();
            assertEquals(WatchEvent.EventType.DELETE, next(events));
        }
    }

    @Test
    void lock_afterUnlock_goesToTheNextLease(EmbeddedEtcd cluster) throws Exception {
        ByteSequence name = ByteSequence.from("lock", UTF_8);
        try (Client client = Client.builder().endpoints(cluster.endpoints()).build()) {
            long first = client.getLeaseClient().grant(60).get().getID();
            long second = client.getLeaseClient().grant(60).get().getID();
            ByteSequence key = client.getLockClient().lock(name, first).get().getKey();
            var waiting = client.getLockClient().lock(name, second);
            client.getLockClient().unlock(key).get();
            assertEquals(
                    "lock/" + Long.toHexString(second), waiting.get().getKey().toString(UTF_8));
        }
    }

    private static WatchEvent.EventType next(BlockingQueue<WatchEvent> events) throws InterruptedException {
        WatchEvent event = events.poll(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertTrue(event != null, "no event");
        return event.getEventType();
    }
}
