package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Connect;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.End;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Framing;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Listener;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.RequestBody;
import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Step;
import dev.pinwheel.etcd.tck.exchange.Setup.Protocol;
import dev.pinwheel.etcd.tck.exchange.Setup.Security;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.Host;
import dev.pinwheel.etcd.tck.server.Http2Limits;
import dev.pinwheel.etcd.tck.server.Pacing;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;

/** Generates samples. Sizes around the limits of common buffers are frequent. */
final class RandomExchanges {
    private static final List<Step> LEAVE_UNREAD =
            List.of(new ExchangeScript.AwaitHead(), new ExchangeScript.Pause(2_000));

    private RandomExchanges() {}

    /** Chooses TLS less often, because it takes most of the time. */
    static Arbitrary<Sample> samples(List<Setup> setups, Set<Rule> skipped) {
        List<Tuple.Tuple2<Integer, Setup>> weighted = setups.stream()
                .map(setup -> Tuple.of(setup.security() == Security.PLAIN ? 3 : 1, setup))
                .toList();
        Arbitrary<Host> hosts = skipped.contains(Rule.T6_3) ? Arbitraries.just(Host.IPV4) : hosts();
        Arbitrary<Connect> connects = skipped.contains(Rule.T5_8)
                ? Arbitraries.just(Connect.ACCEPTED)
                : Arbitraries.frequency(Tuple.of(9, Connect.ACCEPTED), Tuple.of(1, Connect.REFUSED));
        return Arbitraries.frequency(weighted)
                .flatMap(setup -> samples(setup, hosts, connects))
                .withoutEdgeCases();
    }

    private static Arbitrary<Sample> samples(Setup setup, Arbitrary<Host> hosts, Arbitrary<Connect> connects) {
        Arbitrary<ExchangeScript> script = setup.protocol() == Protocol.GRPC
                ? Arbitraries.oneOf(scriptsWithWholeBody(connects), scriptsWithOpenBody(connects))
                : scriptsWithWholeBody(connects);
        return Combinators.combine(hosts, limits(setup.protocol()), options(), pacings(), upToThree(upToThree(script)))
                .as((host, limits, options, pacing, rounds) ->
                        new Sample(setup, host, limits, options, pacing, rounds));
    }

    /** The timeouts are disabled or long, because a short one could legitimately fail an exchange. */
    private static Arbitrary<Options> options() {
        Arbitrary<Integer> bodyLimits = Arbitraries.of(64 << 20, 1, 1_000, 100_000, Integer.MAX_VALUE);
        Arbitrary<Duration> timeouts = Arbitraries.of(Duration.ofMinutes(5), Duration.ZERO, Duration.ofDays(1));
        return Combinators.combine(bodyLimits, timeouts, timeouts).as(Options::new);
    }

    private static Arbitrary<Pacing> pacings() {
        Arbitrary<Integer> splitSeeds =
                Arbitraries.oneOf(Arbitraries.just(0), Arbitraries.integers().between(1, 1_000));
        return Combinators.combine(splitSeeds, Arbitraries.of(0, 100, 10_000, 100_000), Arbitraries.of(0, 5, 30))
                .as(Pacing::new);
    }

    /** Replaces a host that the machine lacks, so that a seed gives the same exchanges everywhere. */
    private static Arbitrary<Host> hosts() {
        return Arbitraries.of(Host.class).map(host -> host.isAvailable() ? host : Host.IPV4);
    }

    private static <T> Arbitrary<List<T>> upToThree(Arbitrary<T> element) {
        return element.list().ofMinSize(1).ofMaxSize(3);
    }

    /** Only the rules of GRPC require a transport to cope with a low limit of streams, or with windows that change. */
    private static Arbitrary<Http2Limits> limits(Protocol protocol) {
        Arbitrary<Integer> connectionWindows = Arbitraries.of(65_535, 1 << 24);
        Arbitrary<Integer> lastingWindows = Arbitraries.of(65_535, 5_000, 200_000, 1 << 20);
        if (protocol != Protocol.GRPC) {
            Arbitrary<Http2Limits.Settings> lasting =
                    lastingWindows.map(window -> new Http2Limits.Settings(window, 100));
            return Combinators.combine(connectionWindows, lasting)
                    .as((connectionWindow, settings) -> new Http2Limits(connectionWindow, settings, 1, settings));
        }
        // Only the first window may be tiny, because it is soon replaced. A tiny final window would be too slow.
        Arbitrary<Integer> firstWindows = Arbitraries.of(65_535, 1, 1_000, 16_384, 1 << 20);
        return Combinators.combine(
                        connectionWindows,
                        settings(firstWindows),
                        Arbitraries.of(1, 2, 3, 5, 10, 30),
                        settings(lastingWindows))
                .as(Http2Limits::new);
    }

    private static Arbitrary<Http2Limits.Settings> settings(Arbitrary<Integer> windows) {
        return Combinators.combine(windows, Arbitraries.of(100, 2, 1)).as(Http2Limits.Settings::new);
    }

    private static Arbitrary<ExchangeScript> scriptsWithWholeBody(Arbitrary<Connect> connects) {
        Arbitrary<RequestBody> body = Arbitraries.frequencyOf(Tuple.of(1, Arbitraries.just(0)), Tuple.of(3, sizes()))
                .map(ExchangeScript.WholeBody::new);
        return scripts(connects, body, Arbitraries.of(Framing.class), steps());
    }

    /** The response has no length, so that it cannot end before the request. */
    private static Arbitrary<ExchangeScript> scriptsWithOpenBody(Arbitrary<Connect> connects) {
        Arbitrary<RequestBody> body = Arbitraries.of(0, 1, 1_000).map(ExchangeScript.OpenBody::new);
        Arbitrary<Step> send = sizes().map(ExchangeScript.Send::new);
        return scripts(
                connects,
                body,
                Arbitraries.just(Framing.CHUNKED),
                Arbitraries.frequencyOf(Tuple.of(3, steps()), Tuple.of(1, send)));
    }

    private static Arbitrary<ExchangeScript> scripts(
            Arbitrary<Connect> connects,
            Arbitrary<RequestBody> body,
            Arbitrary<Framing> framing,
            Arbitrary<Step> step) {
        Arbitrary<Listener> listener = Combinators.combine(Arbitraries.of(0, 1, 2), Arbitraries.of(0, 2_000))
                .as(Listener::new);
        // Leave half of the responses unread for a moment before the listener requests the rest or cancels.
        Arbitrary<List<Step>> lastSteps = Arbitraries.of(List.of(), LEAVE_UNREAD);
        Arbitrary<List<Step>> steps = Combinators.combine(step.list().ofMaxSize(14), lastSteps)
                .as((first, last) ->
                        Stream.concat(first.stream(), last.stream()).toList());
        return Combinators.combine(connects, body, framing, listener, steps).as(ExchangeScript::new);
    }

    private static Arbitrary<Step> steps() {
        Arbitrary<Step> write =
                Combinators.combine(sizes(), Arbitraries.of(true, true, false)).as(ExchangeScript.Write::new);
        Arbitrary<Step> request = Arbitraries.of(1L, 1L, 1L, 2L, 3L, 10L, Long.MAX_VALUE - 1, Long.MAX_VALUE)
                .map(ExchangeScript.Request::new);
        Arbitrary<Step> pause = Arbitraries.of(0, 500, 2_000, 10_000).map(ExchangeScript.Pause::new);
        Arbitrary<Step> end = Arbitraries.frequency(
                        Tuple.of(4, End.COMPLETE), Tuple.of(1, End.TRUNCATED_BY_FIN), Tuple.of(1, End.TRUNCATED_BY_RST))
                .map(ExchangeScript.EndResponse::new);
        return Arbitraries.frequencyOf(
                Tuple.of(45, write),
                Tuple.of(25, request),
                Tuple.of(15, pause),
                Tuple.of(20, Arbitraries.create(ExchangeScript.AwaitHead::new)),
                Tuple.of(30, end),
                Tuple.of(5, Arbitraries.create(ExchangeScript.Cancel::new)),
                Tuple.of(1, Arbitraries.create(ExchangeScript.Close::new)));
    }

    private static Arbitrary<Integer> sizes() {
        Arbitrary<Integer> common =
                Arbitraries.of(1, 2, 7, 100, 1_000, 8_191, 8_192, 8_193, 16_384, 65_535, 65_536, 65_537, 200_000);
        return Arbitraries.frequencyOf(Tuple.of(60, common), Tuple.of(1, Arbitraries.just(1_000_000)));
    }
}
