package dev.pinwheel.etcd.internal.v3.join;

/**
 * Learns how many calls fit into a transaction. The client knows neither etcd's limits nor the size of the results in
 * advance.
 */
final class BatchSize {
    /**
     * The limit for the keys and values of one transaction. By default, etcd accepts requests of up to 1.5 MiB, and
     * nginx up to 1 MiB.
     */
    static final long MAX_BYTES = 1_000_000;

    private static final int REQUESTS_PER_INCREASE = 256;

    private final int max;
    private final long responseBytes;
    private int accepted;
    private int requestsUntilIncrease;
    private long resultBytes; // The estimated size of one result.

    BatchSize(int max, int bodyLimit) {
        this.max = max;
        this.responseBytes = Math.min(MAX_BYTES, bodyLimit / 2);
        this.accepted = max;
    }

    /** Returns the number of calls for the next transaction. */
    int calls() {
        return (int) Math.max(1, Math.min(accepted, responseBytes / Math.max(1, resultBytes)));
    }

    /** Updates the estimated size of one result. The estimate rises immediately, but decays slowly. */
    void onResponse(long bytes) {
        resultBytes = Math.max(bytes, resultBytes * 7 / 8);
    }

    /** Caps the batch size at half of {@code calls}, the size of a batch that etcd rejected as too large. */
    void onTooLarge(int calls) {
        accepted = Math.min(accepted, Math.max(1, calls / 2));
        requestsUntilIncrease = REQUESTS_PER_INCREASE;
    }

    /**
     * Gradually raises the limit that {@link #onTooLarge} has lowered, because a single large value may have made that
     * transaction too large.
     */
    void onRequestEnded() {
        if (accepted < max && --requestsUntilIncrease <= 0) {
            accepted = Math.min(max, 2 * accepted);
            requestsUntilIncrease = REQUESTS_PER_INCREASE;
        }
    }
}
