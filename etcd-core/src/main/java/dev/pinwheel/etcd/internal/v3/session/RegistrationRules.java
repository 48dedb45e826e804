package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.v3.session.KeyState.Finding;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import java.lang.System.Logger.Level;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a registration, which stays open after a loss. Reports each loss and each recovery of the key once (O4).
 * Not thread-safe.
 */
final class RegistrationRules implements KeyRules {
    private static final System.Logger LOG = BackgroundLog.named("dev.pinwheel.etcd");
    private static final String WILL_REWRITE = ". The client will rewrite the key as soon as possible";

    private final Bytes key;
    private final ClientEvents events;
    private final BooleanSupplier isLogged;
    private @Nullable Finding reported; // Null until the first write succeeds.
    private boolean hasWarned;

    /**
     * Creates the rules for a key. Listeners are notified of every loss and recovery, while {@code isLogged}
     * rate-limits the log messages.
     */
    RegistrationRules(Bytes key, ClientEvents events, BooleanSupplier isLogged) {
        this.key = key;
        this.events = events;
        this.isLogged = isLogged;
    }

    @Override
    public boolean outlivesLease() {
        return true;
    }

    @Override
    public void onKeySeen(KeyState state) {
        Finding finding = state.finding();
        switch (finding) {
            case CURRENT -> onCurrent();
            case MISSING -> reportLoss(finding, "the key was deleted" + WILL_REWRITE);
            case OUTDATED ->
                reportLoss(
                        finding,
                        "the key reverted to an older value, possibly because a backup was restored" + WILL_REWRITE);
            case TAKEN ->
                reportLoss(finding, "another process overwrote the key. The client will rewrite it once it is deleted");
        }
    }

    @Override
    public void onLeaseLost(String reason) {
        reportLoss(Finding.MISSING, reason + WILL_REWRITE);
    }

    @Override
    public void abort(Throwable reason) {
        if (reported != null) {
            events.registrationLost(key, reason.getMessage() + ". Register the key again", isLogged.getAsBoolean());
        }
    }

    @Override
    public void cannotRead() {
        if (!hasWarned) {
            hasWarned = true;
            LOG.log(
                    Level.WARNING,
                    "the etcd user lacks read permission for registered key " + key
                            + ", so the client will not notice if it is deleted or overwritten, and a delayed write"
                            + " can undo an update. Grant the user read permission for the key");
        }
    }

    private void reportLoss(Finding finding, String reason) {
        boolean isNewLoss = reported == Finding.CURRENT || (finding == Finding.TAKEN && reported != Finding.TAKEN);
        if (reported != null && isNewLoss) {
            reported = finding;
            events.registrationLost(key, reason, isLogged.getAsBoolean());
        }
    }

    private void onCurrent() {
        boolean wasLost = reported != null && reported != Finding.CURRENT;
        reported = Finding.CURRENT;
        if (wasLost) {
            events.registrationRestored(key, isLogged.getAsBoolean());
        }
    }

    @Override
    public RuntimeException closedException() {
        return new IllegalStateException(this + " is closed. Register the key again");
    }

    @Override
    public String toString() {
        return "registration of " + key;
    }
}
