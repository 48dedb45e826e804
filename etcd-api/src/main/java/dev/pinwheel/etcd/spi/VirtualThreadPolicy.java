package dev.pinwheel.etcd.spi;

/**
 * How the client calls a transport on behalf of a virtual thread, on Java 21 to 23. It has no effect on platform
 * threads or on other Java versions. Later versions may add constants, so a switch needs a default.
 *
 * <p>On those versions, a virtual thread that blocks inside {@code synchronized} is pinned to its carrier thread. If
 * all carriers are pinned, no other virtual thread runs. A pinned thread's call therefore stalls if it needs a permit
 * or a lock that another virtual thread holds, or is next in line for.
 */
public enum VirtualThreadPolicy {
    /**
     * Virtual threads call the transport just as platform threads do, so pinned calls can stall. Choose this if the
     * transport runs application code, such as an interceptor, that may read the caller's thread-locals.
     */
    RUN_ON_CALLER,

    /**
     * Virtual threads may start and control exchanges, but never call {@link Transport#executeOnCaller}. Choose this if
     * {@link Transport#execute}, {@link Transport#close} and the methods of {@link Exchange} never park at a lock, such
     * as a {@code ReentrantLock} or the one inside a {@code ThreadPoolExecutor}. Monitors are safe.
     */
    START_ON_CALLER,

    /** Virtual threads hand their calls to a platform thread. Choose this if the HTTP library can park at a lock. */
    HAND_OVER
}
