package dev.pinwheel.etcd.transport.jetty;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.util.Pool;
import org.jspecify.annotations.Nullable;

/**
 * A pool that returns the entry that was released last, so that surplus entries stay idle until they time out. Fast
 * with thousands of entries. Safe for use by many threads.
 *
 * @param <P> the type of the pooled objects, each with one user at a time
 */
final class LifoPool<P> implements Pool<P> {
    private final int maxSize;

    // Guards the fields below and the slots' fields. No external code is called while it is held.
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Slot> all = new HashSet<>();
    private @Nullable Slot lastReleased; // The head of the linked list of idle slots.
    private boolean isTerminated;

    /** Creates a pool with at most this many entries. */
    LifoPool(int maxSize) {
        this.maxSize = maxSize;
    }

    private enum State {
        RESERVED,
        IDLE,
        IN_USE,
        REMOVED
    }

    @Override
    public @Nullable Entry<P> reserve() {
        return locked(() -> {
            if (isTerminated || all.size() >= maxSize) {
                return null;
            }
            Slot slot = new Slot();
            all.add(slot);
            return slot;
        });
    }

    @Override
    public @Nullable Entry<P> acquire() {
        return locked(() -> {
            Slot slot = isTerminated ? null : lastReleased;
            if (slot != null) {
                slot.unlink();
                slot.state = State.IN_USE;
            }
            return slot;
        });
    }

    @Override
    public boolean isTerminated() {
        return locked(() -> isTerminated);
    }

    @Override
    public Collection<Entry<P>> terminate() {
        return locked(() -> {
            isTerminated = true;
            List<Entry<P>> left = List.copyOf(all);
            all.clear();
            return left;
        });
    }

    @Override
    public int size() {
        return locked(all::size);
    }

    @Override
    public int getMaxSize() {
        return maxSize;
    }

    @Override
    public Stream<Entry<P>> stream() {
        return locked(() -> List.<Entry<P>>copyOf(all)).stream();
    }

    private <T extends @Nullable Object> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    private final class Slot implements Entry<P> {
        private State state = State.RESERVED;
        private volatile @Nullable P pooled;
        private @Nullable Slot earlier; // Released before this one.
        private @Nullable Slot later;

        @Override
        public boolean enable(P content, boolean acquire) {
            return locked(() -> {
                if (isGone()) {
                    return false;
                }
                if (state != State.RESERVED) {
                    throw new IllegalStateException("this pool entry is already enabled. Reserve a new one");
                }
                pooled = content;
                if (acquire) {
                    state = State.IN_USE;
                } else {
                    becomeIdle();
                }
                return true;
            });
        }

        @Override
        public @Nullable P getPooled() {
            return pooled;
        }

        @Override
        public boolean release() {
            return locked(() -> {
                boolean isReleased = state == State.IN_USE && !isTerminated;
                if (isReleased) {
                    becomeIdle();
                }
                return isReleased;
            });
        }

        @Override
        public boolean remove() {
            return locked(() -> {
                boolean isRemoved = state != State.REMOVED;
                if (state == State.IDLE) {
                    unlink();
                }
                state = State.REMOVED;
                all.remove(this);
                return isRemoved;
            });
        }

        @Override
        public boolean isReserved() {
            return is(State.RESERVED);
        }

        @Override
        public boolean isIdle() {
            return is(State.IDLE);
        }

        @Override
        public boolean isInUse() {
            return is(State.IN_USE);
        }

        @Override
        public boolean isTerminated() {
            return locked(this::isGone);
        }

        private boolean is(State asked) {
            return locked(() -> state == asked);
        }

        // The methods below are called with the lock held.

        private boolean isGone() {
            return state == State.REMOVED || isTerminated;
        }

        private void becomeIdle() {
            state = State.IDLE;
            earlier = lastReleased;
            if (earlier != null) {
                earlier.later = this;
            }
            lastReleased = this;
        }

        private void unlink() {
            if (later == null) {
                lastReleased = earlier;
            } else {
                later.earlier = earlier;
            }
            if (earlier != null) {
                earlier.later = later;
            }
            earlier = null;
            later = null;
        }
    }
}
