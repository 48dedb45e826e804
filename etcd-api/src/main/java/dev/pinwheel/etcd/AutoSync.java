package dev.pinwheel.etcd;

/** A sync that repeats until it or its client is closed. See {@link ClusterClient#autoSync}. */
@FunctionalInterface
public interface AutoSync extends AutoCloseable {

    /** Stops scheduling syncs. A sync that is already running continues. */
    @Override
    void close();
}
