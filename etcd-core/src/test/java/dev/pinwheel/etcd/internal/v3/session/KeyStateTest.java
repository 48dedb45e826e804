package dev.pinwheel.etcd.internal.v3.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.v3.session.KeyState.Finding;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how a registration reacts to the state of its key in etcd. In every test, it has lost lease 1, and then written
 * "new" with lease 2 at revision 10.
 */
class KeyStateTest {
    private static final Bytes KEY = Bytes.utf8("me");
    private static final KeyState WRITTEN = KeyState.of(KEY, Bytes.utf8("old"))
            .granted(1)
            .leaseLost()
            .granted(2)
            .written(Put.of("me", "new").withLease(2), 10);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "unchanged,                     new,   2, 10, 1, CURRENT,  false",
        "from a backup,                 old,   2,  5, 3, OUTDATED, true",
        "on an earlier lease,           new,   1,  5, 3, OUTDATED, true",
        "created by a late write,       old,   2, 12, 1, OUTDATED, true",
        "written by another process,    new,   3, 12, 2, TAKEN,    false",
        "written without a lease,       other, 0, 12, 2, TAKEN,    false",
        "written by one who keeps ours, other, 2, 12, 2, TAKEN,    false"
    })
    void found_decidesWhetherToWrite(
            String how, String value, long lease, long revision, long version, Finding finding, boolean writes) {
        KeyState state = WRITTEN.found(entry(value, lease, revision, version));
        assertThat(state.finding()).isEqualTo(finding);
        assertThat(state.needsWrite()).isEqualTo(writes);
        assertThat(state.value().utf8()).isEqualTo("new");
    }

    @Test
    void absentKeyAndNewLease_needAWrite() {
        assertThat(WRITTEN.found(Optional.empty()).needsWrite()).isTrue();
        assertThat(WRITTEN.leaseLost().granted(4).needsWrite()).isTrue();
    }

    @Test
    void failedUpdate_thatWasApplied_isNotUndone() {
        KeyState state = WRITTEN.perhapsWritten(Bytes.utf8("newer")).found(entry("newer", 2, 11, 2));
        assertThat(state.has(Bytes.utf8("newer"))).isTrue();
        assertThat(state.writtenAt()).isEqualTo(11);
    }

    @ParameterizedTest // L7.1
    @CsvSource({
        "1024,    1, CURRENT",
        "1024,  513, CURRENT",
        "1024, 1025, TAKEN",
        "1025,  513, TAKEN",
        "2000,    1, CURRENT",
        "2000,  512, CURRENT",
        "2000, 1489, CURRENT",
        "2000, 2000, CURRENT"
    })
    void manyFailedUpdates_areRememberedUpToALimit(int updates, int applied, Finding finding) {
        KeyState state = WRITTEN;
        for (int i = 1; i <= updates; i++) {
            state = state.perhapsWritten(Bytes.utf8("offset " + i));
        }
        assertThat(state.found(entry("offset " + applied, 2, 11, 2)).finding()).isEqualTo(finding);
    }

    private static Optional<KeyValue> entry(String value, long lease, long revision, long version) {
        return Optional.of(new KeyValue(KEY, Bytes.utf8(value), 1, revision, version, lease));
    }
}
