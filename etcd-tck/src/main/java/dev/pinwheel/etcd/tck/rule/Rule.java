package dev.pinwheel.etcd.tck.rule;

import static dev.pinwheel.etcd.tck.rule.Level.OPTIONAL;
import static dev.pinwheel.etcd.tck.rule.Level.RECOMMENDED;
import static dev.pinwheel.etcd.tck.rule.Level.REQUIRED;

import dev.pinwheel.etcd.spi.Capability;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;

/** The contract's rules for transports. */
public enum Rule {
    T1_1(
            REQUIRED,
            "create does no network I/O, and either returns a usable transport or throws",
            "does the stack connect, resolve or probe anything when it starts?"),
    T1_2(
            REQUIRED,
            "every option is either honored or rejected with an exception that names it",
            "does the transport ignore an unsupported option, or only log it, instead of throwing?"),
    T1_3(
            REQUIRED,
            "closing a transport releases nothing that other transports from the same factory use",
            "do transports share a static client, pool or executor?"),
    T1_4(
            REQUIRED,
            "the transport ignores the JVM-wide proxy, cookie and credential settings",
            "explicitly disable the stack's system proxy, cookie handler and authenticator"),
    T1_5(
            REQUIRED,
            "verifyHostname is enforced with any trust manager, and a common name is no substitute for"
                    + " a subject alternative name",
            "does the stack rely on the trust manager to verify the hostname?"
                    + " Verify it after the handshake, for example with CertificateNames"),
    T1_6(
            REQUIRED,
            "authorization headers and message bodies never appear in the stack's logs",
            "which of the stack's loggers show headers, buffers or requests at DEBUG or below?"),
    T1_7(
            RECOMMENDED,
            "the TLS handshake sends the hostname (SNI), even if the name has no dot",
            "the JDK omits SNI for single-label hostnames. Set it explicitly, for example with ServerNames"),
    T1_8(
            REQUIRED,
            "serverName replaces the hostname in SNI and in certificate verification, and nowhere else",
            "does the stack use the URI's host or the socket address for TLS, instead of serverName?"),

    T2_1(
            REQUIRED,
            "execute calls onStart exactly once, on the calling thread, before it returns",
            "call onStart in execute itself, before the request is handed to the stack"),
    T2_2(
            REQUIRED,
            "execute never waits for the network, DNS or the pool, and throws only for a null"
                    + " argument, even on an interrupted thread",
            "does execute resolve names, connect or wait for the pool? Does the stack throw, or check the interrupt"
                    + " flag?"),
    T2_3(
            REQUIRED,
            "signals arrive in the order onStart, onHeaders, onData, onComplete, unless onFailure ends"
                    + " the exchange early",
            "can the stack report an event after the terminal signal, or data before the headers?"),
    T2_4(
            REQUIRED,
            "every exchange gets exactly one terminal signal, even after cancel, close or an exception"
                    + " from the listener",
            "completion, failure, cancel and close can race: does exactly one of them win?"),
    T2_5(
            REQUIRED,
            "the signals of one exchange never overlap",
            "do several threads call the listener? Serialise the signals, for example with SerialExchange"),
    T2_6(
            REQUIRED,
            "a listener may call any method of the exchange or the transport from inside any signal",
            "does the adapter hold a lock in a callback, wait for its own thread, or call onData inside request? Does"
                    + " send work on the stack's own thread?"),
    T2_7(
            REQUIRED,
            "if a listener throws, its exchange fails with kind LISTENER and nothing else is affected",
            "catch Throwable around each listener call, then abort the stack's exchange and"
                    + " release or close its connection"
                    + ". Never pool a connection with unread response bytes, because the next"
                    + " exchange would read them"),
    T2_8(
            REQUIRED,
            "executeOnCaller signals on the calling thread, and ends within 1 s of a cancellation or an interrupt",
            "do cancel() and Thread.interrupt() wake a caller that is blocked reading or"
                    + " waiting for a connection?"),
    T2_9(
            OPTIONAL,
            "the transport keeps no reference to the listener after the exchange has ended",
            "when an exchange ends, clear its listener field and remove it from every collection"),

    T3_1(
            REQUIRED,
            "onHeaders is signalled as soon as the response headers are complete, even without demand",
            "is onHeaders delayed until body bytes arrive, or until the listener calls request()?"),
    T3_2(
            REQUIRED,
            "interim (1xx) responses are not signalled",
            "skip every 1xx response except 101, including status codes that the stack does not know"),
    T3_3(
            REQUIRED,
            "response headers keep their order and their duplicates",
            "are the headers stored in a map, which can lose their order and duplicates?"),
    T3_4(
            REQUIRED,
            "onData is never signalled without demand, not even for the last chunk",
            "add up the demand from request() without overflowing, and subtract one before"
                    + " every onData, including the last"
                    + ". Demand that is lost stalls the response"),
    T3_5(
            REQUIRED,
            "calling request with zero or a negative number fails the exchange with kind LISTENER",
            "do not throw from request(). Fail the exchange, with an IllegalArgumentException as the cause"),
    T3_6(
            REQUIRED,
            "a chunk is 1 to 65,536 bytes long and belongs to the listener",
            "skip empty buffers, split large ones, and copy any buffer that the stack will reuse"),
    T3_7(
            REQUIRED,
            "the body is delivered exactly as sent, without decompression or other content decoding",
            "disable content decoding, keep trailers and chunk extensions out of the body,"
                    + " and deliver buffered bytes in order"),
    T3_8(
            REQUIRED,
            "without demand, the transport buffers at most 128 KiB beyond the kernel's buffers and the HTTP/2 windows",
            "does the stack keep reading into its own queue? Read only when the listener has requested data"),
    T3_9(
            REQUIRED,
            "if there is demand, bytes are delivered as soon as they arrive",
            "does a read wait for a full buffer instead of delivering what has arrived?"
                    + " Does a paused stream resume, and send WINDOW_UPDATE again?"),
    T3_10(
            REQUIRED,
            "after the last chunk, the end of the response is signalled without additional demand",
            "after delivering a chunk, read ahead even without demand, to detect the end of the response"),
    T3_11(
            REQUIRED,
            "onComplete is never signalled for a truncated response, no matter where the connection ended",
            "does the stack mistake a closed connection or a reset stream for the end of the body?"),
    T3_12(
            RECOMMENDED,
            "a failure is signalled even without demand",
            "does the stack notice a closed connection while there is no demand?"),

    T4_1(
            REQUIRED,
            "cancel is thread-safe and idempotent, and does not block",
            "does cancel() wait for a callback? Does it close a pooled connection if the"
                    + " exchange has already ended?"),
    T4_2(
            REQUIRED,
            "the terminal signal follows a cancellation within 1 s",
            "is there a phase in which the stack ignores cancellation? If so, signal CANCELLED yourself"),
    T4_3(
            REQUIRED,
            "the server sees the exchange end within 1 s of a cancellation, in every phase",
            "does the stack's cancellation close the socket or reset the stream, or only"
                    + " complete a future? If a socket connects after cancel(), is it closed?"),
    T4_4(
            REQUIRED,
            "cancelling an exchange does not affect any other exchange",
            "does cancel() close a shared connection instead of resetting one stream?"),
    T4_5(
            REQUIRED,
            "a connection with an unfinished response or unread bytes is never reused",
            "is the connection pooled after cancel? Does the stack look for unread bytes before it sends a request?"),
    T4_6(
            REQUIRED,
            "within 1 s, close fails all exchanges with kind CLOSED and closes all sockets, and"
                    + " within 5 s it stops all threads",
            "in close(), fail every open exchange, close idle and still-connecting sockets,"
                    + " and shut down thread pools and timers"),

    T4_7(
            REQUIRED,
            "withdraw returns true only if no byte of the request has been sent, and none ever will be",
            "decide between sending and withdrawing in one atomic step."
                    + " When in doubt, return false. A withdraw() that returns false must "
                    + "change nothing, so it must not cancel the exchange or mark it as " + "unsent (T4.7.2)"),

    T5_1(
            REQUIRED,
            "a failure has the stack's exception as its cause",
            "pass the stack's exception to TransportException as its cause"),
    T5_2(
            REQUIRED,
            "each failure has the right kind, and REFUSED_STREAM never proves that a fully sent"
                    + " request was unprocessed",
            "choose the kind from the exception's type and the exchange's phase, as listed"
                    + " in T5.2.1 and T5.2.2. Does the stack confuse GOAWAY with REFUSED_STREAM?"),
    T5_3(
            REQUIRED,
            "requestNotSent is true only if the server certainly did not receive the whole request",
            "mark the request as possibly sent before writing its first byte, instead of"
                    + " guessing from the exception"),
    T5_4(
            REQUIRED,
            "a response is never reported as a failure because of its HTTP status code",
            "does a redirect, authentication or error handler in the stack turn the status" + " into an exception?"),
    T5_5(
            RECOMMENDED,
            "failures are classified by exception type and by the phase of the exchange, not by message",
            "classify by exception type, because messages vary between versions and locales"),
    T5_6(
            REQUIRED,
            "if the server rejects the client certificate after the handshake, the kind is TLS or"
                    + " CONNECTION_LOST, and the request may have been sent",
            "a TLS alert may arrive after the request was sent: do not report it as not sent"),
    T5_7(
            REQUIRED,
            "if the connection closes or breaks in the middle of the response headers, the kind is CONNECTION_LOST",
            "does the parser treat truncated headers as complete, or as malformed, instead"
                    + " of as a lost connection?"),
    T5_8(
            REQUIRED,
            "a timeout or failure on one connection does not fail exchanges on other connections",
            "when one connection attempt fails, does the stack fail every exchange for that endpoint?"),
    T5_9(
            RECOMMENDED,
            "a request that went unprocessed because of a GOAWAY fails with an exception from afterGoAway",
            "compare the stream's ID with the GOAWAY's last stream ID, even if the"
                    + " connection closes right after the GOAWAY"),
    T5_10(
            RECOMMENDED,
            "a request whose stream is refused before its last byte is sent fails with an exception"
                    + " from refusedWhileSending",
            "track whether the body's last byte has been handed to the stack."
                    + " If not, report REFUSED_STREAM with refusedWhileSending"),

    T6_1(
            REQUIRED,
            "each execute sends at most one request",
            "disable redirects, automatic authentication and all retries, including those on"
                    + " a dead pooled connection"),
    T6_2(
            REQUIRED,
            "the method, path, query and body are sent verbatim, or else the exchange fails without sending anything",
            "does the stack decode or normalize the URI?"
                    + " If it would change the request, fail with kind OTHER, report the request as"
                    + " not sent, and say why"),
    T6_3(
            REQUIRED,
            "the transport adds only the Host, Connection and framing headers, plus User-Agent and"
                    + " Accept-Encoding if they are missing",
            "disable the stack's default headers"),
    T6_4(
            REQUIRED,
            "sequential exchanges reuse a connection",
            "is the connection released before onComplete is signalled?"),
    T6_5(
            REQUIRED,
            "the transport applies no timeout to an exchange other than connectTimeout",
            "disable the stack's read, response, call and socket timeouts"),
    T6_6(
            REQUIRED,
            "the transport uses HTTP/2 only if its configuration asks for it",
            "which protocols does the stack offer in ALPN?"
                    + " Does it try HTTP/2 on plaintext connections without being asked?"),
    T6_7(
            REQUIRED,
            "a request is sent immediately, whatever its size",
            "is TCP_NODELAY set on every socket, also for TLS?"),

    T7_1(
            REQUIRED,
            "maxConnectionsPerEndpoint is the only limit on concurrency, and exchanges beyond it wait"
                    + " and can be cancelled",
            "is maxConnectionsPerEndpoint applied? Does the stack add its own limit per pool, host or queue?"
                    + " Does cancelling a queued exchange affect any other exchange?"),
    T7_2(
            REQUIRED,
            "the transport supports 1,000 concurrent silent exchanges on at most 256 threads",
            "does the stack limit requests per host? Does it use a thread per exchange"
                    + " without declaring THREAD_PER_EXCHANGE?"),
    T7_3(OPTIONAL, "a silent exchange uses at most 32 KiB of heap", "do silent connections hold buffers?"),
    T7_4(
            OPTIONAL,
            "idle connections are closed on time, and dead connections are detected before reuse",
            "does the stack need a background task to close idle connections?"
                    + " Does it check a pooled connection before reuse?"),
    T7_5(
            OPTIONAL,
            "the transport creates its threads with the configured thread factory",
            "which pools and timers of the stack create their own threads?"),

    T8_1(
            REQUIRED,
            "with PRIOR_KNOWLEDGE, plaintext connections start directly in HTTP/2, and TLS connections"
                    + " use HTTP/2 only if the server agrees",
            "does the stack ask for an upgrade, or use HTTP/1.1 if ALPN selects nothing?"
                    + " If ALPN does not select h2, fail at once with kind TLS, and send nothing"),
    T8_2(
            REQUIRED,
            "onTrailers comes after the last chunk and before onComplete, and a headers-only response"
                    + " completes normally",
            "are the trailers delivered after the whole body, and even if the body is empty?"),
    T8_3(
            REQUIRED,
            "on an open request body, send transmits bytes verbatim, in order and immediately, even"
                    + " while the response is arriving",
            "does the stack buffer the body, or wait for its end before it reads the response? Is TCP_NODELAY set?"),
    T8_4(
            REQUIRED,
            "cancel resets the stream, and other exchanges continue",
            "does cancel() close the connection instead of resetting one stream?"),
    T8_5(
            REQUIRED,
            "the transport supports 1,000 open streams to one endpoint on a few connections",
            "does the stack read the server's limit of 2^32-1 streams as a negative number?"),
    T8_6(
            REQUIRED,
            "a slow consumer of one stream does not stall other streams",
            "can one paused stream use up the connection's flow-control window?"
                    + " Enlarge that window, or refill it as soon as data arrives"),
    T8_7(
            REQUIRED,
            "after a GOAWAY, streams above its last stream ID fail with kind UNPROCESSED, and the"
                    + " others run to completion",
            "on GOAWAY, does the stack fail the accepted streams too, or keep waiting for"
                    + " those above the last stream ID?"),
    T8_8(
            REQUIRED,
            "the transport acknowledges pings, and sends its own at most once every 10 s and only"
                    + " while an exchange is open",
            "does the stack acknowledge PING frames? Is one of its own ping or keep-alive options enabled?"),
    T8_9(
            REQUIRED,
            "each stream's flow-control window is at least 1 MiB, and a large request leaves room for other responses",
            "does the stack announce an INITIAL_WINDOW_SIZE of at least 1 MiB, and enlarge"
                    + " the connection's window too?"),
    T8_10(
            REQUIRED,
            "a stream stays open even if it is silent for hours",
            "does an idle timeout apply to streams or their connection?"),
    T8_11(
            REQUIRED,
            "if the server finishes its response before the request has been fully sent, the exchange"
                    + " completes normally",
            "does the stack treat the unfinished upload, or the RST_STREAM after the" + " response, as a failure?"),
    T8_12(
            REQUIRED,
            "the listener can distinguish a stream reset, a clean end without trailers, and a lost connection",
            "is a clean end reported as a failure? Does the failure say that the server reset the stream?"),
    T8_13(
            RECOMMENDED,
            "the transport never opens more streams than the server allows, even on a new connection",
            "does the stack open streams before it has the server's SETTINGS?"),

    T8_14(
            REQUIRED,
            "the transport sends only valid HTTP/2 frames, and ignores PRIORITY and unknown frames (RFC 9113)",
            "does the stack apply the SETTINGS that it has acknowledged, including the HPACK table size? Does it send a"
                    + " frame for a stream before that stream's HEADERS?"),
    T9_1(
            REQUIRED,
            "requests share a connection only if their routes are equal, and the connection limit"
                    + " applies to each route separately",
            "is the route part of every connection pool's key, including the pool for executeOnCaller?"),
    T9_2(
            REQUIRED,
            "a route's address replaces the DNS lookup and nothing else",
            "does the stack still resolve the hostname?"
                    + " Does it use the route's address for Host, SNI or certificate verification?"),
    T9_3(
            REQUIRED,
            "exchanges from older generations continue, and their connections are closed as soon as they are idle",
            "count each route's open exchanges, and close an old generation's connections"
                    + " once they are idle, for example with RoutePools");

    private final Level level;
    private final String sentence;
    private final String hint;

    Rule(Level level, String sentence, String hint) {
        this.level = level;
        this.sentence = sentence;
        this.hint = hint;
    }

    /** Returns the rule with this ID, such as "T3.4". */
    public static Rule of(String id) {
        return Arrays.stream(values())
                .filter(rule -> rule.id().equals(id))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown rule \"" + id + "\". See contract-transports.md for the IDs"));
    }

    /** Returns the rule's ID in the contract, such as "T3.4". */
    public String id() {
        return name().replace('_', '.');
    }

    /** Returns the capability that a transport must declare for this rule to apply, if any. */
    public Optional<Capability> capability() {
        if (this == T2_8) {
            return Optional.of(Capability.CALLER_RUNS);
        }
        if (this == T1_8) {
            return Optional.of(Capability.SERVER_NAME);
        }
        if (id().startsWith("T9.")) {
            return Optional.of(Capability.ROUTES);
        }
        return id().startsWith("T8.") || this == T5_9 || this == T5_10
                ? Optional.of(Capability.GRPC)
                : Optional.empty();
    }

    /**
     * Returns whether the rule was added in the same release as {@link Capability#ROUTES}, but also applies without
     * that capability. A transport without ROUTES may predate the rule, so a violation appears in its report without
     * failing a test.
     */
    public boolean isAddedWithRoutes() {
        return this == T1_7 || this == T5_9 || this == T5_10 || this == T8_13;
    }

    public Level level() {
        return level;
    }

    /** Returns the first sentence of the rule. */
    public String sentence() {
        return sentence;
    }

    /** Returns whether the hint can explain an exchange that failed unexpectedly. */
    public boolean hintExplainsFailure() {
        return switch (this) {
            case T1_3, T1_4, T1_8, T2_2, T2_7, T3_2, T4_1, T4_4, T4_5, T4_7, T5_4, T5_8, T6_5, T7_1, T7_2, T7_4 -> true;
            case T8_1, T8_4, T8_5, T8_7, T8_10, T8_11, T8_12, T9_2 -> true;
            default -> false;
        };
    }

    /** Returns what to check when the rule is broken. */
    public String hint() {
        return hint;
    }

    /** Returns the IDs in the contract's order, separated by commas. */
    public static String ids(Collection<Rule> rules) {
        return rules.stream().distinct().sorted().map(Rule::id).collect(Collectors.joining(", "));
    }
}
