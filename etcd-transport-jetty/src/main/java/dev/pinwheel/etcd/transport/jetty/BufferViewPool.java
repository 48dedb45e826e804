package dev.pinwheel.etcd.transport.jetty;

import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.RetainableByteBuffer;

/**
 * A buffer pool that returns a new view of a pooled buffer on every acquisition.
 *
 * <p>If a response fails while its headers are being processed, Jetty clears the buffer after releasing it to the pool.
 * Another connection may already have read a response into that buffer, and would wait forever for the lost bytes. Each
 * view has its own position and limit, so the late clear is harmless.
 */
final class BufferViewPool extends ByteBufferPool.Wrapper {
    /**
     * Buffers of at least this size go on the heap. They are too large to be pooled, so as direct buffers they would
     * force full GCs under a container's memory limit.
     */
    private static final int MIN_HEAP_SIZE = 1024 * 1024;

    BufferViewPool(ByteBufferPool pool) {
        super(pool);
    }

    @Override
    public RetainableByteBuffer.Mutable acquire(int size, boolean direct) {
        RetainableByteBuffer.Mutable pooled = super.acquire(size, direct && size < MIN_HEAP_SIZE);
        return RetainableByteBuffer.wrap(pooled.getByteBuffer().duplicate(), pooled);
    }
}
