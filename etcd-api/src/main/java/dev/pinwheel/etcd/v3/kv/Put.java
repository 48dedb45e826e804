package dev.pinwheel.etcd.v3.kv;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.v3.lease.Lease;
import java.time.Duration;
import java.util.Optional;

/**
 * Writes a key. Immutable: each method returns a new object.
 *
 * <pre>{@code
 * etcd.kv().put(Put.of("sessions/7", "ann").withTtl(Duration.ofMinutes(30)));
 * }</pre>
 *
 * <p>Unless you use {@link #withLease(Lease)}, {@link #withTtl} or {@link #keepLease}, the put detaches the key from
 * any existing lease.
 */
public final class Put implements Operation {
    private static final Bytes NO_VALUE = Bytes.utf8("");

    private final Options options;

    /** The request's options. If {@code value} is absent, the key keeps its current value. */
    private record Options(
            Bytes key,
            Optional<Bytes> value,
            long leaseId,
            Optional<Duration> ttl,
            boolean keepsLease,
            boolean returnsPrevious) {

        Options {
            if (requireNonNull(key, "key").isEmpty()) {
                throw new IllegalArgumentException("key must not be empty");
            }
            if ((leaseId != 0 ? 1 : 0) + (ttl.isPresent() ? 1 : 0) + (keepsLease ? 1 : 0) > 1) {
                throw new IllegalArgumentException(
                        "a key can have at most one lease. Use only one of withLease, withTtl and keepLease");
            }
            if (ttl.isPresent() && !ttl.get().isPositive()) {
                throw new IllegalArgumentException("ttl must be positive: " + ttl.get());
            }
        }
    }

    private Put(Options options) {
        this.options = options;
    }

    /**
     * Writes a string.
     *
     * @throws IllegalArgumentException if the key is empty
     */
    public static Put of(String key, String value) {
        return of(key, Bytes.utf8(requireNonNull(value, "value")));
    }

    /**
     * Writes bytes.
     *
     * @throws IllegalArgumentException if the key is empty
     */
    public static Put of(String key, Bytes value) {
        return of(Bytes.utf8(requireNonNull(key, "key")), value);
    }

    /**
     * Writes bytes to a key given as bytes.
     *
     * @throws IllegalArgumentException if the key is empty
     */
    public static Put of(Bytes key, Bytes value) {
        requireNonNull(value, "value");
        return new Put(new Options(key, Optional.of(value), 0, Optional.empty(), false, false));
    }

    /**
     * Changes only the lease of a key, which keeps its value. etcd rejects the write if the key does not exist.
     *
     * <pre>{@code
     * etcd.kv().put(Put.keepValue("sessions/7").withLease(lease));
     * }</pre>
     *
     * @throws IllegalArgumentException if the key is empty
     */
    public static Put keepValue(String key) {
        return keepValue(Bytes.utf8(requireNonNull(key, "key")));
    }

    /**
     * Changes only the lease of a key given as bytes; see {@link #keepValue(String)}.
     *
     * @throws IllegalArgumentException if the key is empty
     */
    public static Put keepValue(Bytes key) {
        return new Put(new Options(key, Optional.empty(), 0, Optional.empty(), false, false));
    }

    /**
     * Attaches the key to a lease: etcd deletes it when the lease ends. etcd rejects the write if the lease does not
     * exist. By default, the key has no lease.
     *
     * @param leaseId 0 for no lease
     * @throws IllegalArgumentException if this put already uses {@link #withTtl} or {@link #keepLease}
     */
    @CheckReturnValue
    public Put withLease(long leaseId) {
        Options o = options;
        return new Put(new Options(o.key, o.value, leaseId, o.ttl, o.keepsLease, o.returnsPrevious));
    }

    /**
     * Attaches the key to a lease: etcd deletes it when the lease ends. etcd rejects the write if that has happened
     * already. By default, the key has no lease.
     *
     * @throws IllegalArgumentException if this put already uses {@link #withTtl} or {@link #keepLease}
     */
    @CheckReturnValue
    public Put withLease(Lease lease) {
        return withLease(requireNonNull(lease, "lease").id());
    }

    /**
     * Makes the key expire after this time to live (TTL), unless it is overwritten first. By default, the key does not
     * expire.
     *
     * <p>The client grants a lease for this key alone, and does not keep it alive. It revokes the lease only if the key
     * was definitely not written, and otherwise lets it expire.
     *
     * <p>Each write needs a new lease, and the previous write's lease stays in etcd, without a key, until it expires.
     * If you write a key many times per TTL, attach it to a lease from {@link dev.pinwheel.etcd.v3.lease.Leases#grant}
     * instead.
     *
     * <p>The TTL starts when etcd grants the lease, just before the write is sent. If the write is delayed for longer
     * than the TTL, for example behind thousands of queued calls, etcd rejects it with {@code LEASE_NOT_FOUND}.
     *
     * @param ttl rounded up to whole seconds. etcd raises it to its minimum, which is 2 s by default
     * @throws IllegalArgumentException if the TTL is not positive, or this put already uses {@code withLease} or
     *     {@link #keepLease}
     */
    @CheckReturnValue
    public Put withTtl(Duration ttl) {
        Options o = options;
        return new Put(new Options(
                o.key, o.value, o.leaseId, Optional.of(requireNonNull(ttl, "ttl")), o.keepsLease, o.returnsPrevious));
    }

    /**
     * Keeps the lease that the key has. etcd rejects the write if the key does not exist. By default, a write detaches
     * the key from its lease.
     *
     * @throws IllegalArgumentException if this put already uses {@code withLease} or {@link #withTtl}
     */
    @CheckReturnValue
    public Put keepLease() {
        Options o = options;
        return new Put(new Options(o.key, o.value, o.leaseId, o.ttl, true, o.returnsPrevious));
    }

    /** Includes the overwritten entry in {@link Result#previous()}. By default, it is omitted. */
    @CheckReturnValue
    public Put returnPrevious() {
        Options o = options;
        return new Put(new Options(o.key, o.value, o.leaseId, o.ttl, o.keepsLease, true));
    }

    /** Returns the key. */
    public Bytes keyBytes() {
        return options.key;
    }

    /** Returns the value to write, which is empty if the key keeps its value. */
    public Bytes valueBytes() {
        return options.value.orElse(NO_VALUE);
    }

    /** Returns whether the key keeps its value. */
    public boolean keepsValue() {
        return options.value.isEmpty();
    }

    /** Returns the ID of the lease to attach the key to, or 0 if there is none. */
    public long leaseId() {
        return options.leaseId;
    }

    /** Returns the TTL set with {@link #withTtl}, if any. */
    public Optional<Duration> ttl() {
        return options.ttl;
    }

    /** Returns whether the key keeps its lease. */
    public boolean keepsLease() {
        return options.keepsLease;
    }

    /** Returns whether the result has the previous entry. */
    public boolean returnsPrevious() {
        return options.returnsPrevious;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Put that && options.equals(that.options);
    }

    @Override
    public int hashCode() {
        return options.hashCode();
    }

    /** Returns a one-line description, such as {@code put "config/color"}. It does not show the value. */
    @Override
    public String toString() {
        return "put " + options.key;
    }

    /**
     * The result of a write.
     *
     * @param previous the entry before the write, if there was one and {@link Put#returnPrevious()} asked for it
     */
    public record Result(Header header, Optional<KeyValue> previous) implements OperationResult {

        public Result {
            requireNonNull(header, "header");
            requireNonNull(previous, "previous");
        }
    }
}
