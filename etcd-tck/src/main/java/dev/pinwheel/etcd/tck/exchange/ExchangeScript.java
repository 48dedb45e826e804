package dev.pinwheel.etcd.tck.exchange;

import java.util.List;
import java.util.Optional;

/** What the caller, its listener and the server do during one exchange. */
record ExchangeScript(Connect connect, RequestBody body, Framing framing, Listener listener, List<Step> steps) {

    /** Whether the request goes to the server, or to a port that refuses connections. */
    enum Connect {
        ACCEPTED,
        REFUSED
    }

    sealed interface RequestBody {}

    /** The request has all its bytes from the start, or no body. */
    record WholeBody(int bytes) implements RequestBody {}

    /** The request is open until the last step. The listener adds bytes inside onHeaders and each onData. */
    record OpenBody(int bytesInSignal) implements RequestBody {}

    /**
     * What the listener does inside its signals.
     *
     * @param demandInOnData how many chunks it requests inside each onData
     * @param microsInOnHeaders how long it keeps the transport's thread busy, while the caller and the server continue
     */
    record Listener(int demandInOnData, int microsInOnHeaders) {}

    /** How the server marks the end of the body. */
    enum Framing {
        CONTENT_LENGTH,
        CHUNKED,
        CONNECTION_END
    }

    /** How the server ends the response. */
    enum End {
        COMPLETE,
        TRUNCATED_BY_FIN,
        TRUNCATED_BY_RST
    }

    /** One step. The server executes its steps on its own thread, while the listener continues. */
    sealed interface Step {}

    /** The server adds bytes to the body, and sends them now or together with the next ones. */
    record Write(int bytes, boolean flush) implements Step {}

    /** The server ends the response, and ignores later steps. Over HTTP/2, a truncation resets the stream. */
    record EndResponse(End end) implements Step {}

    /** The listener requests chunks. */
    record Request(long chunks) implements Step {}

    /** The caller sends a part of an open body. */
    record Send(int bytes) implements Step {}

    /** The caller waits for the response headers, or for a failure. */
    record AwaitHead() implements Step {}

    /** The listener waits, while the server continues. */
    record Pause(int micros) implements Step {}

    /** The listener cancels the exchange. */
    record Cancel() implements Step {}

    /** The transport is closed. */
    record Close() implements Step {}

    /** Returns a script in which nothing goes wrong, with bodies of this size in both directions. */
    static ExchangeScript ordinary(int bytes) {
        List<Step> steps = List.of(new Write(bytes, true), new EndResponse(End.COMPLETE));
        return new ExchangeScript(
                Connect.ACCEPTED, new WholeBody(bytes), Framing.CONTENT_LENGTH, new Listener(0, 0), steps);
    }

    boolean isRefused() {
        return connect == Connect.REFUSED;
    }

    boolean hasOpenBody() {
        return body instanceof OpenBody;
    }

    boolean endsWith(End how) {
        return end().equals(Optional.of(how));
    }

    /** Returns how the server ends the response; empty if it does not. */
    Optional<End> end() {
        return steps.stream()
                .filter(EndResponse.class::isInstance)
                .map(step -> ((EndResponse) step).end())
                .findFirst();
    }

    boolean has(Class<? extends Step> kind) {
        return steps.stream().anyMatch(kind::isInstance);
    }

    /** Returns how many bytes of the body the server sends. */
    int length() {
        return steps.stream()
                .takeWhile(step -> !(step instanceof EndResponse))
                .filter(Write.class::isInstance)
                .mapToInt(step -> ((Write) step).bytes())
                .sum();
    }

    /** Returns the response headers. Its Content-Length is too large if the response is truncated. */
    String head() {
        int announced = length() + (endsWith(End.COMPLETE) ? 0 : 1);
        return "HTTP/1.1 200 OK\r\n"
                + switch (framing) {
                    case CONTENT_LENGTH -> "Content-Length: " + announced + "\r\n\r\n";
                    case CHUNKED -> "Transfer-Encoding: chunked\r\n\r\n";
                    case CONNECTION_END -> "\r\n";
                };
    }
}
