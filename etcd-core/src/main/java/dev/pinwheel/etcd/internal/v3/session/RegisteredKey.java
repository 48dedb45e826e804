package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import java.util.function.BooleanSupplier;

/**
 * The rules of a registration: it writes its key again after a loss, and reports both. Thread-safe.
 *
 * @param isLogged tells whether the next report goes to the log, too
 */
record RegisteredKey(Bytes key, ClientEvents events, BooleanSupplier isLogged) implements KeyRules {
    @Override
    public void missing(String reason) {
        events.registrationLost(key, reason, isLogged.getAsBoolean());
    }

    @Override
    public void restored() {
        events.registrationRestored(key, isLogged.getAsBoolean());
    }

    @Override
    public RuntimeException closed() {
        return new IllegalStateException(this + " is closed; register the key again");
    }

    @Override
    public String toString() {
        return "registration of " + key;
    }
}
