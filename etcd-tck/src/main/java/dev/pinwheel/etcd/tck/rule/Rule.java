package dev.pinwheel.etcd.tck.rule;

import static dev.pinwheel.etcd.tck.rule.Level.OPTIONAL;
import static dev.pinwheel.etcd.tck.rule.Level.RECOMMENDED;
import static dev.pinwheel.etcd.tck.rule.Level.REQUIRED;

import dev.pinwheel.etcd.spi.Capability;
import java.util.Arrays;
import java.util.Optional;

/** The contract's rules for transports. */
public enum Rule {
    T1_1(
            REQUIRED,
            "create does no network I/O, and either returns a usable transport or throws",
            "does the stack connect, resolve or probe anything when it starts?"),
    T1_2(
            REQUIRED,
            "every option is either honored or rejected with an exception that names it",
            "does the adapter drop an option, or only log it?"),
    T1_3(
            REQUIRED,
            "closing a transport releases nothing that other transports from the same factory use",
            "do transports share a static client, pool or executor?"),
    T1_4(
            REQUIRED,
            "the transport ignores the JVM-wide proxy, cookie and credential settings",
            "switch off by name: system proxy, cookie handler, authenticator"),
    T1_5(
            REQUIRED,
            "verifyHostname is enforced with any trust manager, and a common name is no substitute for"
                    + " a subject alternative name",
            "does the stack leave the host name to the trust manager? check the certificate after the handshake, for"
                    + " example with CertificateNames"),
    T1_6(
            REQUIRED,
            "authorization headers and message bodies never appear in the stack's logs",
            "which of the stack's loggers show headers, buffers or requests at DEBUG or below?"),
    T1_7(
            RECOMMENDED,
            "the TLS handshake sends the hostname (SNI), even if the name has no dot",
            "the JDK sends no name without a dot: set it, for example with ServerNames"),
    T1_8(
            REQUIRED,
            "serverName replaces the hostname in SNI and in certificate verification, and nowhere else",
            "does the stack take the name for TLS from the URI, or from the socket's address?"),

    T2_1(
            REQUIRED,
            "execute calls onStart exactly once, on the calling thread, before it returns",
            "call onStart in execute itself, before the request is handed to the stack"),
    T2_2(
            REQUIRED,
            "execute never waits for the network, DNS or the pool, and throws only for a null"
                    + " argument, even on an interrupted thread",
            "does execute resolve names, connect or wait for the pool? does the stack throw, or check the interrupt"
                    + " flag?"),
    T2_3(
            REQUIRED,
            "signals arrive in the order onStart, onHeaders, onData, onComplete, unless onFailure ends"
                    + " the exchange early",
            "can the stack report an event after the end, or data before the head?"),
    T2_4(
            REQUIRED,
            "every exchange gets exactly one terminal signal, even after cancel, close or an exception"
                    + " from the listener",
            "completion, failure, cancel and close can race: does exactly one of them win?"),
    T2_5(
            REQUIRED,
            "the signals of one exchange never overlap",
            "do several threads call the listener? serialise the signals, for example with SerialExchange"),
    T2_6(
            REQUIRED,
            "a listener may call any method of the exchange or the transport from inside any signal",
            "does the adapter hold a lock in a callback, wait for its own thread, or call onData inside request? does"
                    + " send work on the stack's own thread?"),
    T2_7(
            REQUIRED,
            "if a listener throws, its exchange fails with kind LISTENER and nothing else is affected",
            "catch Throwable around each signal, abort the native exchange, give its connection back or close it"),
    T2_8(
            REQUIRED,
            "executeOnCaller signals on the calling thread, and ends within 1 s of a cancellation or an interrupt",
            "does cancel from another thread, or interruption, reach a blocked read, and a wait for a connection?"),
    T2_9(
            OPTIONAL,
            "the transport keeps no reference to the listener after the exchange has ended",
            "clear the field that holds the listener, and take the exchange out of every set"),

    T3_1(
            REQUIRED,
            "onHeaders is signalled as soon as the response headers are complete, even without demand",
            "is the head held back until the first bytes of the body, or until request?"),
    T3_2(
            REQUIRED,
            "interim (1xx) responses are not signalled",
            "skip every status from 100 to 199 but 101, also those that the stack does not know"),
    T3_3(
            REQUIRED,
            "response headers keep their order and their duplicates",
            "do headers pass through a map? it loses order and duplicates"),
    T3_4(
            REQUIRED,
            "onData is never signalled without demand, not even for the last chunk",
            "count the demand, without overflow; subtract one before each onData, also for the last chunk"),
    T3_5(
            REQUIRED,
            "calling request with zero or a negative number fails the exchange with kind LISTENER",
            "no exception out of request: end the exchange with an IllegalArgumentException as cause"),
    T3_6(
            REQUIRED,
            "a chunk is 1 to 65,536 bytes long and belongs to the listener",
            "skip empty buffers, copy those of the stack's pool, and slice large ones"),
    T3_7(
            REQUIRED,
            "the body is delivered exactly as sent, without decompression or other content decoding",
            "switch content decoding off; keep trailers and chunk extensions out of the body; keep all bytes that wait"
                    + " for demand, in order"),
    T3_8(
            REQUIRED,
            "without demand, the transport buffers at most 128 KiB beyond the kernel's buffers and the HTTP/2 windows",
            "does the stack read on into its own queue? tie its reading to request"),
    T3_9(
            REQUIRED,
            "if there is demand, bytes are delivered as soon as they arrive",
            "does a read wait until its buffer is full? deliver the bytes that have arrived; does a paused stream go"
                    + " on, and widen its window again?"),
    T3_10(
            REQUIRED,
            "after the last chunk, the end of the response is signalled without additional demand",
            "read ahead once the last bytes are delivered, so that the end is noticed"),
    T3_11(
            REQUIRED,
            "onComplete is never signalled for a truncated response, no matter where the connection ended",
            "does the stack take any end of stream for the end of the body?"),
    T3_12(
            RECOMMENDED,
            "a failure is signalled even without demand",
            "is the connection watched while there is no demand?"),

    T4_1(
            REQUIRED,
            "cancel is thread-safe and idempotent, and does not block",
            "does a second cancel, or one after the end, touch the pooled connection?"),
    T4_2(
            REQUIRED,
            "the terminal signal follows a cancellation within 1 s",
            "in which phase does the native cancel do nothing? signal CANCELLED yourself then"),
    T4_3(
            REQUIRED,
            "the server sees the exchange end within 1 s of a cancellation, in every phase",
            "does the native cancel close the socket, or only complete a future? is a socket closed that connects"
                    + " after the cancellation?"),
    T4_4(
            REQUIRED,
            "cancelling an exchange does not affect any other exchange",
            "is a shared connection closed where one stream should be reset?"),
    T4_5(
            REQUIRED,
            "a connection with an unfinished response or unread bytes is never reused",
            "is the connection pooled after cancel? does the stack look for unread bytes before it sends a request?"),
    T4_6(
            REQUIRED,
            "within 1 s, close fails all exchanges with kind CLOSED and closes all sockets, and"
                    + " within 5 s it stops all threads",
            "keep a set of open exchanges and fail them; close idle and half-open connections; end pools and timers"),

    T4_7(
            REQUIRED,
            "withdraw returns true only if no byte of the request has been sent, and none ever will be",
            "decide between sending and withdrawing in one atomic step; when in doubt, return false and change nothing"),

    T5_1(REQUIRED, "a failure has the stack's exception as its cause", "pass the cause on"),
    T5_2(
            REQUIRED,
            "each failure has the right kind, and REFUSED_STREAM never proves that a fully sent"
                    + " request was unprocessed",
            "compare the type of the exception, and the phase in which it came, with the list of kinds; does the stack report GOAWAY and REFUSED_STREAM alike?"),
    T5_3(
            REQUIRED,
            "requestNotSent is true only if the server certainly did not receive the whole request",
            "set a marker before the first byte can leave; do not guess from the exception"),
    T5_4(
            REQUIRED,
            "a response is never reported as a failure because of its HTTP status code",
            "which handlers of the stack look at the status?"),
    T5_5(
            RECOMMENDED,
            "failures are classified by exception type and by the phase of the exchange, not by message",
            "messages change with versions and languages: look at types"),
    T5_6(
            REQUIRED,
            "if the server rejects the client certificate after the handshake, the kind is TLS or"
                    + " CONNECTION_LOST, and the request may have been sent",
            "a TLS alert may arrive after the request was sent: do not report it as not sent"),
    T5_7(
            REQUIRED,
            "if the connection closes or breaks in the middle of the response headers, the kind is CONNECTION_LOST",
            "does the parser accept a head that ends within a line, or call it malformed?"),
    T5_8(
            REQUIRED,
            "a timeout or failure on one connection does not fail exchanges on other connections",
            "does the stack fail all that wait for the same endpoint when a connect fails?"),
    T5_9(
            RECOMMENDED,
            "a request that went unprocessed because of a GOAWAY fails with an exception from afterGoAway",
            "compare the id of the stream with the last id, also if the connection has ended right after the GOAWAY"),
    T5_10(
            RECOMMENDED,
            "a request whose stream is refused before its last byte is sent fails with an exception"
                    + " from refusedWhileSending",
            "note when the last byte of the body is handed to the stack"),

    T6_1(
            REQUIRED,
            "each execute sends at most one request",
            "switch off retries, redirects, authentication and repetition on a dead pooled connection"),
    T6_2(
            REQUIRED,
            "the method, path, query and body are sent verbatim, or else the exchange fails without sending anything",
            "does a URI class of the stack decode or normalise? compare its result with the request; if they differ,"
                    + " fail with OTHER, not sent, and give the reason"),
    T6_3(
            REQUIRED,
            "the transport adds only the Host, Connection and framing headers, plus User-Agent and"
                    + " Accept-Encoding if they are missing",
            "take out the stack's default headers"),
    T6_4(
            REQUIRED,
            "sequential exchanges reuse a connection",
            "is the connection released before onComplete is signalled?"),
    T6_5(
            REQUIRED,
            "the transport applies no timeout to an exchange other than connectTimeout",
            "switch off read, response, call and socket timeouts"),
    T6_6(
            REQUIRED,
            "the transport uses HTTP/2 only if its configuration asks for it",
            "which protocols are offered by ALPN? is there an upgrade or prior knowledge on http?"),
    T6_7(
            REQUIRED,
            "a request is sent immediately, whatever its size",
            "is TCP_NODELAY set on every socket, also for TLS?"),

    T7_1(
            REQUIRED,
            "maxConnectionsPerEndpoint is the only limit on concurrency, and exchanges beyond it wait"
                    + " and can be cancelled",
            "does the stack have other limits for the pool, the host or a queue?"),
    T7_2(
            REQUIRED,
            "the transport supports 1,000 concurrent silent exchanges on at most 256 threads",
            "does the stack limit requests per host? does it use a thread per exchange, but not declare it?"),
    T7_3(OPTIONAL, "a silent exchange uses at most 32 KiB of heap", "do silent connections hold buffers?"),
    T7_4(
            OPTIONAL,
            "idle connections are closed on time, and dead connections are detected before reuse",
            "does the stack need an evictor? does it check a pooled connection before reuse?"),
    T7_5(
            OPTIONAL,
            "the transport creates its threads with the configured thread factory",
            "which pools and timers of the stack create their own threads?"),

    T8_1(
            REQUIRED,
            "with PRIOR_KNOWLEDGE, plaintext connections start directly in HTTP/2, and TLS connections"
                    + " use HTTP/2 only if the server agrees",
            "does the stack ask for an upgrade, or use HTTP/1.1 if ALPN selects nothing?"),
    T8_2(
            REQUIRED,
            "onTrailers comes after the last chunk and before onComplete, and a headers-only response"
                    + " completes normally",
            "are the trailers read only after the end of the body? are they passed on without a body, too?"),
    T8_3(
            REQUIRED,
            "on an open request body, send transmits bytes verbatim, in order and immediately, even"
                    + " while the response is arriving",
            "does the stack buffer the body, or wait for its end before it reads the response? is TCP_NODELAY set?"),
    T8_4(
            REQUIRED,
            "cancel resets the stream, and other exchanges continue",
            "is the connection closed where one stream should be reset?"),
    T8_5(
            REQUIRED,
            "the transport supports 1,000 open streams to one endpoint on a few connections",
            "does the stack read the server's limit of 2^32-1 streams as a negative number?"),
    T8_6(
            REQUIRED,
            "a slow consumer of one stream does not stall other streams",
            "is the connection's window larger than a stream's, or widened before the listener takes the bytes?"),
    T8_7(
            REQUIRED,
            "after a GOAWAY, streams above its last stream ID fail with kind UNPROCESSED, and the"
                    + " others run to completion",
            "does the stack end all streams of the connection, or wait for those that the server ignores?"),
    T8_8(
            REQUIRED,
            "the transport acknowledges pings, and sends its own at most once every 10 s and only"
                    + " while an exchange is open",
            "which ping or keep-alive option of the stack is on?"),
    T8_9(REQUIRED, "each stream's flow-control window is at least 1 MiB", "which SETTINGS does the stack send first?"),
    T8_10(
            REQUIRED,
            "a stream stays open even if it is silent for hours",
            "does an idle timeout apply to streams or their connection?"),
    T8_11(
            REQUIRED,
            "if the server finishes its response before the request has been fully sent, the exchange"
                    + " completes normally",
            "does the stack report the reset that follows, or the unfinished request, as a failure?"),
    T8_12(
            REQUIRED,
            "the listener can distinguish a stream reset, a clean end without trailers, and a lost connection",
            "is a clean end reported as a failure? does the failure say that the server reset the stream?"),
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
            "is the route a part of the key of every pool, also of the one for executeOnCaller?"),
    T9_2(
            REQUIRED,
            "a route's address replaces the DNS lookup and nothing else",
            "does the stack resolve the host anyway? do Host, SNI or the check of the certificate get the address?"),
    T9_3(
            REQUIRED,
            "exchanges from older generations continue, and their connections are closed as soon as they are idle",
            "count the exchanges of each route, for example with RoutePools");

    private final Level level;
    private final String sentence;
    private final String hint;

    Rule(Level level, String sentence, String hint) {
        this.level = level;
        this.sentence = sentence;
        this.hint = hint;
    }

    /** Returns the rule with a number such as "T3.4". */
    public static Rule of(String id) {
        return Arrays.stream(values())
                .filter(rule -> rule.id().equals(id))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no rule \"" + id + "\"; give one from T1.1 to T9.3, as in contract.md"));
    }

    /** Returns the number in the contract, such as "T3.4". */
    public String id() {
        return name().replace('_', '.');
    }

    /** Returns the capability that the rule is about, if it is about one. */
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
     * Returns whether the rule is as new as {@link Capability#ROUTES}, but needs no new capability. A transport without
     * ROUTES may have been certified before, so only its report shows that it breaks such a rule, and no test fails.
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

    /** Returns whether the hint can explain why an exchange has failed that had to succeed. */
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
}
