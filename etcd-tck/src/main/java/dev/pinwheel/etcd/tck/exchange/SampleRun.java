package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.OptionRefusedSkip;
import dev.pinwheel.etcd.tck.fixture.Violation;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs one sample with a new transport and server. Its timeouts only detect hangs. */
final class SampleRun {
    /** The exchange that runs after each sample. Its bodies exceed HTTP/2's default window. */
    private static final ExchangeScript LAST = ExchangeScript.ordinary(70_000);

    private static final int MAX_LAST_EXCHANGES = 2;

    /** An exchange waits once for its headers, and once for its end. */
    private static final int MAX_LONG_TIMEOUTS = 3;

    private final Sample sample;
    private final Fixture fixture;
    private final TlsConfig clientTls;
    private final Map<String, ServerSide> serverSides = new ConcurrentHashMap<>();
    private final RawServer server;
    private final URI refusing;

    SampleRun(Sample sample, Fixture fixture, TlsConfig clientTls, TlsOptions serverTls) {
        this.sample = sample;
        this.fixture = fixture;
        this.clientTls = clientTls;
        this.server =
                fixture.closing(sample.setup().startServer(sample.host(), serverTls, sample.limits(), this::serve));
        server.pace(sample.pacing());
        this.refusing = fixture.refusingUri(server.uri("/").getScheme());
    }

    void run() throws InterruptedException, ExecutionException {
        Transport transport = newTransport();
        for (List<ExchangeScript> round : sample.rounds()) {
            List<PlayedExchange> exchanges = start(round, transport);
            play(exchanges);
            boolean isClosed =
                    exchanges.stream().anyMatch(exchange -> exchange.client().hasClosedTransport());
            check(exchanges, isClosed, "");
            if (isClosed) {
                transport = newTransport();
            }
        }
        checkAsGoodAsNew(transport);
    }

    /** Checks for lost capacity by keeping several exchanges open until all of them have received headers. */
    private void checkAsGoodAsNew(Transport transport) throws InterruptedException, ExecutionException {
        String when = ", which checks that the transport still works after the sample";
        int atOnce = Math.min(sample.capacity(), MAX_LAST_EXCHANGES);
        List<PlayedExchange> exchanges = start(Collections.nCopies(atOnce, LAST), transport);
        for (PlayedExchange exchange : exchanges) {
            if (!exchange.client().awaitHead()) {
                check(List.of(exchange), false, when);
            }
        }
        play(exchanges);
        check(exchanges, false, when);
    }

    private Transport newTransport() {
        try {
            return fixture.transport(
                    options -> sample.setup().configure(sample.options().configure(options), clientTls));
        } catch (OptionRefusedSkip rejected) { // T1.2 allows this, and the sample also works with the defaults.
            return fixture.transport(options -> sample.setup().configure(options, clientTls));
        }
    }

    private void serve(ServerConnection connection) throws IOException, InterruptedException {
        boolean isOpen = true;
        while (isOpen) {
            ReceivedRequest head = connection.readHead();
            ServerSide side = serverSides.get(head.target());
            isOpen = side != null && side.serve(head, connection);
        }
    }

    /** Starts the exchanges on another thread, because {@code execute} may wait for the end of an earlier one. */
    private List<PlayedExchange> start(List<ExchangeScript> scripts, Transport transport) throws InterruptedException {
        FutureTask<List<PlayedExchange>> task = new FutureTask<>(() -> execute(scripts, transport));
        DaemonThread.start("tck-starter", task);
        try {
            return task.get(fixture.timeouts().longTimeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException hung) {
            throw broken(Rule.T2_2, "expected execute() to return immediately, but it blocked", hung);
        } catch (ExecutionException failed) {
            throw broken(Rule.T2_2, "expected execute() not to throw, but it threw " + failed.getCause(), failed);
        } finally {
            task.cancel(true);
        }
    }

    private List<PlayedExchange> execute(List<ExchangeScript> scripts, Transport transport) {
        List<PlayedExchange> exchanges = new ArrayList<>();
        for (ExchangeScript script : scripts) {
            int number = serverSides.size() + 1;
            ServerSide serverSide = new ServerSide(script, Content.ofResponse(number));
            serverSides.put("/" + number, serverSide);
            ClientSide clientSide = new ClientSide(
                    script,
                    Content.ofRequest(number),
                    sample.options().maxDemand(script),
                    transport,
                    fixture.timeouts());
            URI uri = script.isRefused() ? refusing : server.uri("/" + number);
            clientSide.start(uri);
            exchanges.add(new PlayedExchange(number, uri, script, clientSide, serverSide));
        }
        return exchanges;
    }

    /** Runs each exchange on its own thread, because any of them may be queued behind another. */
    private void play(List<PlayedExchange> exchanges) throws InterruptedException, ExecutionException {
        List<Future<?>> running = new ArrayList<>();
        try {
            for (PlayedExchange exchange : exchanges) {
                FutureTask<Void> task = new FutureTask<>(() -> {
                    exchange.client().play(exchange.server()::add);
                    return null;
                });
                running.add(task);
                DaemonThread.start("tck-caller", task);
            }
            for (Future<?> task : running) {
                task.get(MAX_LONG_TIMEOUTS * fixture.timeouts().longTimeout().toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (TimeoutException hung) {
            throw broken(
                    Rule.T4_1, "expected cancel(), request(), send() and close() to return, but one of them blocked");
        } finally {
            running.forEach(task -> task.cancel(true));
        }
    }

    /**
     * Checks failed exchanges first, and then those that reached the server. The rest may just be queued behind them.
     */
    private void check(List<PlayedExchange> exchanges, boolean isClosed, String when) throws InterruptedException {
        List<PlayedExchange> ordered = new ArrayList<>(exchanges);
        ordered.sort(Comparator.comparing((PlayedExchange exchange) -> !exchange.hasFailedUnexpectedly(isClosed))
                .thenComparing(exchange -> exchange.server().requests() == 0));
        for (PlayedExchange exchange : ordered) {
            Optional<Violation> found = exchange.violation(isClosed);
            if (found.isPresent()) {
                Rule rule = found.get().rule();
                String seen = "in exchange " + exchange.number() + when + ": "
                        + found.get().what();
                Throwable cause = new AssertionError(
                        seen, exchange.client().listener().failure().orElse(null));
                throw broken(rule, seen, exchange.hints(rule, isClosed), cause);
            }
        }
    }

    private BrokenRuleError broken(Rule rule, String seen) {
        return broken(rule, seen, new AssertionError(seen));
    }

    private BrokenRuleError broken(Rule rule, String seen, Throwable cause) {
        return broken(rule, seen, List.of(rule.hint()), cause);
    }

    private BrokenRuleError broken(Rule rule, String seen, List<String> hints, Throwable cause) {
        return new BrokenRuleError(Set.of(rule), seen, hints, "sample: " + sample, cause);
    }
}
