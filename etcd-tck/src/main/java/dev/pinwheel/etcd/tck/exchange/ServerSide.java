package dev.pinwheel.etcd.tck.exchange;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinwheel.etcd.tck.exchange.ExchangeScript.End;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Framing;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Step;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Runs the server's steps of one exchange, and records the request. Thread-safe. */
final class ServerSide {
    private final ExchangeScript script;
    private final Content response;
    private final BlockingQueue<Step> steps = new LinkedBlockingQueue<>();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean awaitsBody;
    private volatile @Nullable String host;
    private volatile @Nullable String body;

    ServerSide(ExchangeScript script, Content response) {
        this.script = script;
        this.response = response;
    }

    void add(Step step) {
        steps.add(step);
    }

    /** Returns how often the request headers have arrived. */
    int requests() {
        return requests.get();
    }

    /** Returns the Host header; empty until the request has arrived. */
    Optional<String> host() {
        return Optional.ofNullable(host);
    }

    boolean awaitsBody() {
        return awaitsBody;
    }

    /** Returns the body of the request; empty unless the server has read it to its end. */
    Optional<String> body() {
        return Optional.ofNullable(body);
    }

    /** Answers a request whose head has been read. Returns whether the connection can carry another. */
    boolean serve(ReceivedRequest head, ServerConnection connection) throws IOException, InterruptedException {
        if (requests.incrementAndGet() > 1) {
            return false;
        }
        host = head.host();
        if (!script.hasOpenBody()) {
            readBody(head, connection);
        }
        connection.write(script.head());
        ByteArrayOutputStream unsent = new ByteArrayOutputStream();
        End end = writeUntilEnd(unsent, connection);
        if (end == End.COMPLETE && script.hasOpenBody()) {
            readBody(head, connection);
        }
        if (end == End.COMPLETE && script.framing() == Framing.CHUNKED) {
            frame(new byte[0], unsent);
        }
        flush(unsent, connection);
        if (end == End.TRUNCATED_BY_RST) {
            connection.reset();
        }
        return end == End.COMPLETE && script.framing() != Framing.CONNECTION_END;
    }

    private void readBody(ReceivedRequest head, ServerConnection connection) throws IOException {
        awaitsBody = true;
        body = connection.readBody(head);
        awaitsBody = false;
    }

    private End writeUntilEnd(ByteArrayOutputStream unsent, ServerConnection connection)
            throws IOException, InterruptedException {
        int position = 0;
        while (true) {
            Step step = steps.take();
            if (step instanceof ExchangeScript.EndResponse last) {
                return last.end();
            }
            if (step instanceof ExchangeScript.Write write) {
                frame(response.bytes(position, write.bytes()), unsent);
                position += write.bytes();
                if (write.flush()) {
                    flush(unsent, connection);
                }
            }
        }
    }

    private void frame(byte[] bytes, ByteArrayOutputStream unsent) {
        if (script.framing() == Framing.CHUNKED) {
            unsent.writeBytes((Integer.toHexString(bytes.length) + "\r\n").getBytes(US_ASCII));
            unsent.writeBytes(bytes);
            unsent.writeBytes("\r\n".getBytes(US_ASCII));
        } else {
            unsent.writeBytes(bytes);
        }
    }

    private static void flush(ByteArrayOutputStream unsent, ServerConnection connection) throws IOException {
        if (unsent.size() > 0) {
            connection.write(unsent.toByteArray());
            unsent.reset();
        }
    }
}
