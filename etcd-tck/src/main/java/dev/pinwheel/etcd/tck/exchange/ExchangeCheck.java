package dev.pinwheel.etcd.tck.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.End;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Framing;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Step;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Requests;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Violation;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Runs scripts on a transport, and checks how the exchanges end. */
public final class ExchangeCheck implements AutoCloseable {
    /** The rules that these exchanges test. */
    public static final Set<Rule> RULES =
            Set.of(Rule.T2_3, Rule.T2_4, Rule.T2_5, Rule.T3_4, Rule.T3_6, Rule.T3_7, Rule.T3_11);

    private final Fixture fixture;
    private @Nullable Transport transport; // Used until a script closes it.

    public ExchangeCheck(Fixture fixture) {
        this.fixture = fixture;
    }

    /** Runs a script, and throws a {@link BrokenRuleError} if the transport breaks a rule. */
    public void run(ExchangeScript script) throws InterruptedException {
        BlockingQueue<Step> serverSteps = new LinkedBlockingQueue<>();
        try (RawServer server = fixture.plain(connection -> serve(script, serverSteps, connection))) {
            RecordingListener listener = RecordingListener.demanding(0, fixture.timeouts());
            if (script.demandInOnData() > 0) {
                listener.on(Signal.DATA, () -> listener.request(script.demandInOnData()));
            }
            Transport current = transport == null ? fixture.transport() : transport;
            transport = script.has(ExchangeScript.Close.class) ? null : current;
            current.execute(Requests.get(server.uri("/")), listener);
            for (Step step : script.steps()) {
                run(step, serverSteps, listener, current);
            }
            listener.request(Long.MAX_VALUE);
            if (script.end().isEmpty()) {
                listener.cancel();
            }
            listener.endsWithin(fixture.timeouts().longTimeout());
            checkEnd(script, listener);
        }
    }

    private void run(Step step, BlockingQueue<Step> serverSteps, RecordingListener listener, Transport current)
            throws InterruptedException {
        if (step instanceof ExchangeScript.Request request) {
            listener.request(request.chunks());
        } else if (step instanceof ExchangeScript.Pause pause) {
            fixture.timeouts().pause(fixture.timeouts().scaled(Duration.ofNanos(pause.micros() * 1_000L)));
        } else if (step instanceof ExchangeScript.Cancel) {
            listener.cancel();
        } else if (step instanceof ExchangeScript.Close) {
            current.close();
        } else {
            serverSteps.add(step);
        }
    }

    private static void serve(ExchangeScript script, BlockingQueue<Step> steps, ServerConnection connection)
            throws IOException, InterruptedException {
        connection.readRequest();
        connection.write(script.head());
        boolean chunked = script.framing() == Framing.CHUNKED;
        ByteArrayOutputStream unsent = new ByteArrayOutputStream();
        int position = 0;
        while (true) {
            Step step = steps.take();
            if (step instanceof ExchangeScript.EndResponse last) {
                if (last.end() == End.COMPLETE && chunked) {
                    unsent.writeBytes("0\r\n\r\n".getBytes(US_ASCII));
                }
                connection.write(unsent.toByteArray());
                if (last.end() == End.TRUNCATED_BY_RST) {
                    connection.reset();
                }
                return;
            }
            if (step instanceof ExchangeScript.Write write) {
                String bytes = body(position, position + write.bytes());
                position += write.bytes();
                String framed = chunked ? Integer.toHexString(bytes.length()) + "\r\n" + bytes + "\r\n" : bytes;
                unsent.writeBytes(framed.getBytes(ISO_8859_1));
                if (write.flush()) {
                    connection.write(unsent.toByteArray());
                    unsent.reset();
                }
            }
        }
    }

    /** Returns a part of the body. The position decides each byte, so that lost or repeated bytes are noticed. */
    private static String body(int from, int to) {
        byte[] bytes = new byte[to - from];
        for (int i = from; i < to; i++) {
            bytes[i - from] = (byte) (i * 31 + (i >> 8));
        }
        return new String(bytes, ISO_8859_1);
    }

    private static void checkEnd(ExchangeScript script, RecordingListener listener) throws InterruptedException {
        for (Violation violation : listener.violations()) {
            throw broken(violation.rule(), violation.what());
        }
        if (!listener.isEnded()) {
            throw broken(Rule.T2_4, "no terminal signal; the signals so far: " + listener.signals());
        }
        if (!body(0, script.length()).startsWith(listener.body())) {
            throw broken(Rule.T3_7, "the body has bytes that were not sent");
        }
        Optional<End> end = script.end();
        boolean reset = end.equals(Optional.of(End.TRUNCATED_BY_RST));
        // Without length and chunks, FIN completes the body, and some stacks cannot tell RST from FIN.
        boolean mayComplete = end.equals(Optional.of(End.COMPLETE))
                || (end.isPresent() && script.framing() == Framing.CONNECTION_END);
        if (!listener.signals().contains(Signal.COMPLETE)) {
            checkFailure(script, listener.awaitFailure(), mayComplete);
        } else if (!mayComplete) {
            throw broken(Rule.T3_11, "onComplete, although the response was truncated");
        } else if (listener.body().length() != script.length() && !reset) {
            throw broken(
                    Rule.T3_11, "onComplete after " + listener.body().length() + " of " + script.length() + " bytes");
        }
    }

    private static void checkFailure(ExchangeScript script, TransportException failure, boolean mayComplete) {
        Set<Kind> expected = EnumSet.noneOf(Kind.class);
        Optional<End> end = script.end();
        if (script.has(ExchangeScript.Cancel.class) || end.isEmpty()) {
            expected.add(Kind.CANCELLED);
        }
        if (script.has(ExchangeScript.Close.class)) {
            expected.add(Kind.CLOSED);
        }
        if (end.equals(Optional.of(End.TRUNCATED_BY_RST)) || (end.isPresent() && !mayComplete)) {
            expected.add(Kind.CONNECTION_LOST);
        }
        boolean endedByClient = expected.contains(Kind.CANCELLED) || expected.contains(Kind.CLOSED);
        if (!expected.contains(failure.kind())) {
            throw broken(
                    endedByClient ? Rule.T4_2 : Rule.T3_11,
                    "expected " + (mayComplete ? "onComplete or " : "") + expected + ", but got " + failure);
        }
    }

    @Override
    public void close() {
        fixture.close();
    }

    private static BrokenRuleError broken(Rule rule, String seen) {
        return new BrokenRuleError(Set.of(rule), seen, new AssertionError(seen));
    }
}
