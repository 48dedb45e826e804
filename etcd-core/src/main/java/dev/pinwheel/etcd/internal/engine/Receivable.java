package dev.pinwheel.etcd.internal.engine;

/** A result of a {@link CallFuture} that needs to know whether the application has received it. */
public interface Receivable {

    /** Records that the application has this object, for example because {@code join} has returned it. */
    void markReceived();
}
