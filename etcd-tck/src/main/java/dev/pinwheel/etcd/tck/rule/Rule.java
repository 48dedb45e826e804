package dev.pinwheel.etcd.tck.rule;

import static dev.pinwheel.etcd.tck.rule.Level.OPTIONAL;
import static dev.pinwheel.etcd.tck.rule.Level.RECOMMENDED;
import static dev.pinwheel.etcd.tck.rule.Level.REQUIRED;

import dev.pinwheel.etcd.spi.Capability;
import java.util.Arrays;
import java.util.Optional;

/** The rules T of the contract. */
public enum Rule {
    T1_1(
            REQUIRED,
            "create does no network I/O, and returns a usable transport or throws",
            "does the stack connect, resolve or probe anything when it starts?"),
    T1_2(
            REQUIRED,
            "every option is honoured, or refused with an exception that names it",
            "does the adapter drop an option, or only log it?"),
    T1_3(
            REQUIRED,
            "transports of one factory share nothing that close releases",
            "do transports share a static client, pool or executor?"),
    T1_4(
            REQUIRED,
            "the JVM's proxy, cookies and credentials are not used",
            "switch off by name: system proxy, cookie handler, authenticator"),
    T1_5(
            REQUIRED,
            "verifyHostname holds with every trust manager; a common name does not replace an alternative name",
            "does the stack leave the host name to the trust manager? check the certificate after the handshake, for"
                    + " example with CertificateNames"),
    T1_6(
            REQUIRED,
            "authorization headers and bodies never appear in the stack's logs",
            "which of the stack's loggers show headers, buffers or requests at DEBUG or below?"),
    T1_7(
            RECOMMENDED,
            "the handshake names the host (SNI), also one without a dot",
            "the JDK sends no name without a dot: set it, for example with ServerNames"),
    T1_8(
            REQUIRED,
            "serverName replaces the host in SNI and in the check of the certificate, and nowhere else",
            "does the stack take the name for TLS from the URI, or from the socket's address?"),

    T2_1(
            REQUIRED,
            "execute calls onStart exactly once, on the calling thread, before it returns",
            "call onStart in execute itself, before the request is handed to the stack"),
    T2_2(
            REQUIRED,
            "execute never waits for network, DNS or pool, and throws only for null, also on an interrupted thread",
            "does execute resolve names, connect or wait for the pool? does the stack throw, or check the interrupt"
                    + " flag?"),
    T2_3(
            REQUIRED,
            "signals come in order: onStart, then onHeaders, onData and onComplete, or onFailure",
            "can the stack report an event after the end, or data before the head?"),
    T2_4(
            REQUIRED,
            "exactly one terminal signal, also after cancel, close or a listener that throws",
            "completion, failure, cancel and close can race: does exactly one of them win?"),
    T2_5(
            REQUIRED,
            "the signals of one exchange are serial",
            "do several threads call the listener? serialise the signals, for example with SerialExchange"),
    T2_6(
            REQUIRED,
            "every method may be called inside every callback",
            "does the adapter hold a lock in a callback, wait for its own thread, or call onData inside request? does"
                    + " send work on the stack's own thread?"),
    T2_7(
            REQUIRED,
            "a listener that throws ends its exchange with LISTENER and harms nothing else",
            "catch Throwable around each signal, abort the native exchange, give its connection back or close it"),
    T2_8(
            REQUIRED,
            "executeOnCaller signals on the calling thread; cancellation and interruption end it within 1 s",
            "does cancel from another thread, or interruption, reach a blocked read, and a wait for a connection?"),
    T2_9(
            OPTIONAL,
            "the listener is not referenced after the end",
            "clear the field that holds the listener, and take the exchange out of every set"),

    T3_1(
            REQUIRED,
            "onHeaders comes as soon as the head is complete, without demand",
            "is the head held back until the first bytes of the body, or until request?"),
    T3_2(
            REQUIRED,
            "interim responses are not signalled",
            "skip every status from 100 to 199 but 101, also those that the stack does not know"),
    T3_3(
            REQUIRED,
            "header order and duplicates are kept",
            "do headers pass through a map? it loses order and duplicates"),
    T3_4(
            REQUIRED,
            "never more calls of onData than the demand allows, the last chunk included",
            "count the demand, without overflow; subtract one before each onData, also for the last chunk"),
    T3_5(
            REQUIRED,
            "request(n <= 0) ends the exchange with LISTENER",
            "no exception out of request: end the exchange with an IllegalArgumentException as cause"),
    T3_6(
            REQUIRED,
            "a chunk has 1 to 65,536 bytes and belongs to the listener",
            "skip empty buffers, copy those of the stack's pool, and slice large ones"),
    T3_7(
            REQUIRED,
            "bytes are delivered as sent, without content decoding",
            "switch content decoding off; keep trailers and chunk extensions out of the body; keep all bytes that wait"
                    + " for demand, in order"),
    T3_8(
            REQUIRED,
            "without demand at most 128 KiB are held beyond kernel and HTTP/2 windows",
            "does the stack read on into its own queue? tie its reading to request"),
    T3_9(
            REQUIRED,
            "bytes that have arrived and are demanded are delivered at once",
            "does a read wait until its buffer is full? deliver the bytes that have arrived; does a paused stream go"
                    + " on, and widen its window again?"),
    T3_10(
            REQUIRED,
            "the end is signalled without further demand",
            "read ahead once the last bytes are delivered, so that the end is noticed"),
    T3_11(
            REQUIRED,
            "onComplete only for a complete message, at whatever byte the connection ends",
            "does the stack take any end of stream for the end of the body?"),
    T3_12(RECOMMENDED, "a failure is signalled without demand", "is the connection watched while there is no demand?"),

    T4_1(
            REQUIRED,
            "cancel is thread-safe, idempotent and does not block",
            "does a second cancel, or one after the end, touch the pooled connection?"),
    T4_2(
            REQUIRED,
            "the terminal signal follows a cancellation within 1 s",
            "in which phase does the native cancel do nothing? signal CANCELLED yourself then"),
    T4_3(
            REQUIRED,
            "the server sees the end within 1 s of a cancellation, whatever the phase",
            "does the native cancel close the socket, or only complete a future? is a socket closed that connects"
                    + " after the cancellation?"),
    T4_4(
            REQUIRED,
            "cancel disturbs no other exchange",
            "is a shared connection closed where one stream should be reset?"),
    T4_5(
            REQUIRED,
            "a connection with an unfinished response or unread bytes is never reused",
            "is the connection pooled after cancel? does the stack look for unread bytes before it sends a request?"),
    T4_6(
            REQUIRED,
            "close ends all exchanges with CLOSED, all sockets within 1 s and all threads within 5 s",
            "keep a set of open exchanges and fail them; close idle and half-open connections; end pools and timers"),

    T5_1(REQUIRED, "a failure carries the stack's exception as cause", "pass the cause on"),
    T5_2(
            REQUIRED,
            "failures are of the right kind; REFUSED_STREAM after a whole request proves nothing",
            "compare the type of the exception, and the phase in which it came, with the list of kinds; does the stack report GOAWAY and REFUSED_STREAM alike?"),
    T5_3(
            REQUIRED,
            "requestNotSent only when certain",
            "set a marker before the first byte can leave; do not guess from the exception"),
    T5_4(REQUIRED, "no status code is a failure", "which handlers of the stack look at the status?"),
    T5_5(
            RECOMMENDED,
            "failures are classified by type and phase, not by message",
            "messages change with versions and languages: look at types"),
    T5_6(
            REQUIRED,
            "a client certificate that is refused late is TLS or CONNECTION_LOST, and may have been sent",
            "a TLS alert may arrive after the request was sent: do not report it as not sent"),
    T5_7(
            REQUIRED,
            "a connection that ends inside the head is CONNECTION_LOST",
            "does the parser accept a head that ends within a line, or call it malformed?"),
    T5_8(
            REQUIRED,
            "a timeout or failure of one connection fails no exchange on others",
            "does the stack fail all that wait for the same endpoint when a connect fails?"),
    T5_9(
            RECOMMENDED,
            "a request that a GOAWAY has kept from the server fails with afterGoAway",
            "compare the id of the stream with the last id, also if the connection has ended right after the GOAWAY"),
    T5_10(
            RECOMMENDED,
            "a request that is refused before its last byte has left fails with refusedWhileSending",
            "note when the last byte of the body is handed to the stack"),

    T6_1(
            REQUIRED,
            "at most one request on the wire for each execute",
            "switch off retries, redirects, authentication and repetition on a dead pooled connection"),
    T6_2(
            REQUIRED,
            "method, path, query and body are sent verbatim, or the request is refused unsent",
            "does a URI class of the stack decode or normalise? compare its result with the request; if they differ,"
                    + " fail with OTHER, not sent, and give the reason"),
    T6_3(
            REQUIRED,
            "only Host, framing, Connection, and if absent User-Agent and Accept-Encoding are added",
            "take out the stack's default headers"),
    T6_4(
            REQUIRED,
            "sequential exchanges reuse a connection",
            "is the connection released before onComplete is signalled?"),
    T6_5(REQUIRED, "no timeout but connectTimeout", "switch off read, response, call and socket timeouts"),
    T6_6(
            REQUIRED,
            "HTTP/2 only if asked for",
            "which protocols are offered by ALPN? is there an upgrade or prior knowledge on http?"),
    T6_7(REQUIRED, "a request leaves at once, whatever its size", "is TCP_NODELAY set on every socket, also for TLS?"),

    T7_1(
            REQUIRED,
            "maxConnectionsPerEndpoint is the only limit; exchanges beyond it wait and can be cancelled",
            "does the stack have other limits for the pool, the host or a queue?"),
    T7_2(
            REQUIRED,
            "1,000 silent exchanges at once, on at most 256 threads",
            "does the stack limit requests per host? does it use a thread per exchange, but not declare it?"),
    T7_3(OPTIONAL, "at most 32 KiB of heap for a silent exchange", "do silent connections hold buffers?"),
    T7_4(
            OPTIONAL,
            "idle connections close in time; dead ones are noticed before reuse",
            "does the stack need an evictor? does it check a pooled connection before reuse?"),
    T7_5(
            OPTIONAL,
            "threads come from the given factory",
            "which pools and timers of the stack create their own threads?"),

    T8_1(
            REQUIRED,
            "PRIOR_KNOWLEDGE speaks HTTP/2 on http without an upgrade, and on https only if the server agrees",
            "does the stack ask for an upgrade, or use HTTP/1.1 if ALPN selects nothing?"),
    T8_2(
            REQUIRED,
            "onTrailers comes after the last chunk and before onComplete; a response of headers alone is complete",
            "are the trailers read only after the end of the body? are they passed on without a body, too?"),
    T8_3(
            REQUIRED,
            "with an open request, send delivers bytes verbatim, in order and at once, while responses arrive",
            "does the stack buffer the body, or wait for its end before it reads the response? is TCP_NODELAY set?"),
    T8_4(
            REQUIRED,
            "cancel resets the stream, and other exchanges go on",
            "is the connection closed where one stream should be reset?"),
    T8_5(
            REQUIRED,
            "1,000 open streams to one endpoint, on few connections",
            "does the stack read the server's limit of 2^32-1 streams as a negative number?"),
    T8_6(
            REQUIRED,
            "a slow consumer of one stream does not stall others",
            "is the connection's window larger than a stream's, or widened before the listener takes the bytes?"),
    T8_7(
            REQUIRED,
            "after GOAWAY, streams above the last id are UNPROCESSED, and others finish",
            "does the stack end all streams of the connection, or wait for those that the server ignores?"),
    T8_8(
            REQUIRED,
            "pings are answered; none are sent while no exchange is open, and none more often than every 10 s",
            "which ping or keep-alive option of the stack is on?"),
    T8_9(REQUIRED, "windows of at least 1 MiB per stream", "which SETTINGS does the stack send first?"),
    T8_10(REQUIRED, "a stream may be silent for hours", "does an idle timeout apply to streams or their connection?"),
    T8_11(
            REQUIRED,
            "a response that is complete before its request has ended is complete",
            "does the stack report the reset that follows, or the unfinished request, as a failure?"),
    T8_12(
            REQUIRED,
            "a reset of the stream, a clean end without trailers, and a lost connection can be told apart",
            "is a clean end reported as a failure? does the failure say that the server reset the stream?"),
    T8_13(
            RECOMMENDED,
            "no more streams than the server allows, also on a new connection",
            "does the stack open streams before it has the server's SETTINGS?"),

    T9_1(
            REQUIRED,
            "only equal routes share a connection, and the limit of connections counts for each",
            "is the route a part of the key of every pool, also of the one for executeOnCaller?"),
    T9_2(
            REQUIRED,
            "a route's address replaces the look-up, and nothing else",
            "does the stack resolve the host anyway? do Host, SNI or the check of the certificate get the address?"),
    T9_3(
            REQUIRED,
            "exchanges of older generations go on, and their connections close as soon as they are idle",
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

    /** Returns a short form of the rule's text. */
    public String sentence() {
        return sentence;
    }

    /** Returns whether the hint can explain why an exchange has failed that had to succeed. */
    public boolean hintExplainsFailure() {
        return switch (this) {
            case T1_3, T1_4, T1_8, T2_2, T2_7, T3_2, T4_1, T4_4, T4_5, T5_4, T5_8, T6_5, T7_1, T7_2, T7_4 -> true;
            case T8_1, T8_4, T8_5, T8_7, T8_10, T8_11, T8_12, T9_2 -> true;
            default -> false;
        };
    }

    /** Returns what to check when the rule is broken. */
    public String hint() {
        return hint;
    }
}
