package dev.pinwheel.etcd.transport.jetty;

import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.RetainableByteBuffer;

/**
 * A buffer pool that hands out a new view of a pooled buffer each time.
 *
 * <p>If a response fails while its head is being processed, Jetty clears the buffer after it has returned it to the
 * pool. By then another connection may have read a response into it, whose exchange would wait forever for the lost
 * bytes. With a view for each use, the late change does no harm.
 */
final class BufferViewPool extends ByteBufferPool.Wrapper {
    /** Buffers this large are not pooled. As direct memory, they would force full GCs under a container's limit. */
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
