package dev.pinwheel.etcd.embedded.state.v3;

import static dev.pinwheel.etcd.embedded.state.v3.TestStore.delete;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.key;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.state.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests granting and revoking leases, and attaching keys to them. */
final class LeaseTest {
    private final TestStore store = new TestStore();

    @BeforeEach
    void grant() throws RequestException {
        store.execute(new LeaseGrant(1, 100));
        store.execute(new LeaseGrant(2, 100));
    }

    @Test
    void equalLeases_areListedInTheOrderOfTheirGrants() throws RequestException {
        store.execute(new LeaseGrant(9, 100));
        store.execute(new LeaseGrant(3, 100));

        assertThat(store.store().leases()).extracting(Lease::id).containsExactly(1L, 2L, 9L, 3L);
    }

    @Test
    void key_belongsToTheLeaseOfItsLastWrite() throws RequestException {
        store.execute(put("moved", 1));
        store.execute(put("moved", 2));
        store.execute(put("detached", 1));
        store.execute(put("detached", "without lease"));
        store.execute(put("deleted", 1));
        store.execute(delete("deleted"));
        store.execute(put("kept", 1));
        store.execute(new Put(key("kept"), Bytes.utf8("new"), 0, false, false, true));

        assertThat(store.store().keysOf(1)).containsExactly(key("kept"));
        assertThat(store.store().keysOf(2)).containsExactly(key("moved"));
    }

    @Test
    void revocation_deletesAllKeysAtOneRevision() throws RequestException {
        store.execute(put("b", 1));
        store.execute(put("a", 1));
        store.execute(put("c", 2));
        WatchQueue queue = store.watches().open();
        queue.create(TestStore.watch("a", "z", 0));

        store.execute(new LeaseRevocation(1));

        assertThat(TestStore.changes(TestStore.takeAll(queue)))
                .containsExactly(KeyValue.deletion(key("a"), 5), KeyValue.deletion(key("b"), 5));
        assertThat(store.contents(0)).containsExactly("c=");
        assertThat(store.refusal(new LeaseRevocation(1))).hasValue(RequestError.LEASE_NOT_FOUND);
    }

    @Test
    void revocationWithoutKeys_takesNoRevision() throws RequestException {
        store.execute(new LeaseRevocation(2));

        assertThat(store.store().revision()).isEqualTo(1);
    }

    @Test
    void ttl_hasBounds() throws RequestException {
        assertThat(store.execute(new LeaseGrant(3, -5)).ttl()).isEqualTo(2);
        assertThat(store.refusal(new LeaseGrant(4, 9_000_000_001L))).hasValue(RequestError.LEASE_TTL_TOO_LARGE);
        assertThat(store.refusal(new LeaseGrant(3, 100))).hasValue(RequestError.LEASE_EXISTS);
    }
}
