package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.v3.session.KeyState.Finding;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Reports once what happens to the key of a registration (O4). Not thread-safe. */
final class KeyReports {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");
    private static final String AGAIN = "; it is written again as soon as possible";

    private final KeyRules rules;
    private final Bytes key;
    private @Nullable Finding reported; // Null until the key was written for the first time.
    private boolean hasWarned;

    KeyReports(KeyRules rules, Bytes key) {
        this.rules = rules;
        this.key = key;
    }

    /** The first write has succeeded. */
    void registered() {
        if (reported == null) {
            reported = Finding.CURRENT;
        }
    }

    boolean wasRegistered() {
        return reported != null;
    }

    void found(Finding finding) {
        switch (finding) {
            case CURRENT -> restored();
            case MISSING -> lost(finding, "the key was deleted" + AGAIN);
            case OUTDATED -> lost(finding, "the key has an older value, as after a restore" + AGAIN);
            case TAKEN -> lost(finding, "another process has written the key; it is written again once it is absent");
        }
    }

    void leaseLost(String reason) {
        lost(Finding.MISSING, reason + AGAIN);
    }

    /** The registration has ended without being closed. */
    void ended(Throwable reason) {
        if (reported != null) {
            rules.missing(reason.getMessage() + "; register the key again");
        }
    }

    void cannotRead() {
        if (!hasWarned) {
            hasWarned = true;
            LOG.log(
                    Level.WARNING,
                    "the user may not read the registered key " + key + ", so the client does not notice if it is"
                            + " deleted or replaced, and a late write can undo an update; grant the right to read it");
        }
    }

    private void lost(Finding finding, String reason) {
        boolean isNews = reported == Finding.CURRENT || (finding == Finding.TAKEN && reported != Finding.TAKEN);
        if (reported != null && isNews) {
            reported = finding;
            rules.missing(reason);
        }
    }

    private void restored() {
        if (reported != null && reported != Finding.CURRENT) {
            reported = Finding.CURRENT;
            rules.restored();
        }
    }
}
