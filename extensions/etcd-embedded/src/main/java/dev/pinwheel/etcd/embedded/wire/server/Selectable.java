package dev.pinwheel.etcd.embedded.wire.server;

/** A channel of the event loop. */
interface Selectable {

    /** Handles the events of the channel. */
    void ready();

    /** Closes the channel like the system does for a killed process. */
    void kill();
}
