package dev.pinwheel.etcd.tck.reference;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.locks.LockSupport;

/** Simulates a TLS bug: a short record that arrives right after a long one stays buffered until more data arrives. */
final class StrandedRecords extends FilterInputStream {
    private static final int MAX_RECORD = 16_384;
    private static final long POLL_NANOS = 1_000_000;

    private final InputStream encrypted;
    private int stranded;

    StrandedRecords(InputStream decrypted, InputStream encrypted) {
        super(decrypted);
        this.encrypted = encrypted;
    }

    @Override
    public int read(byte[] into, int start, int length) throws IOException {
        // If the socket is closed, available() throws and ends this loop.
        while (stranded > 0 && encrypted.available() <= stranded) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        int count = in.read(into, start, length);
        boolean hasReadLongRecord = count >= MAX_RECORD / 4 && in.available() == 0;
        int waiting = encrypted.available();
        stranded = hasReadLongRecord && waiting < MAX_RECORD ? waiting : 0;
        return count;
    }
}
