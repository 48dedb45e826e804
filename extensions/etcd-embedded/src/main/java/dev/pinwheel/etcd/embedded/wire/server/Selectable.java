package dev.pinwheel.etcd.embedded.wire.server;

/** A channel registered with the event loop. */
interface Selectable {

    /** Called when the channel is ready for I/O. */
    void ready();

    /** Closes the channel as the OS does when a process is killed. */
    void kill();
}
