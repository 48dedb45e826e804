package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.PinwheelClient;
import dev.pinwheel.etcd.benchmarks.client.RawClient;
import dev.pinwheel.etcd.benchmarks.client.RawGrpc;
import java.time.Duration;
import java.util.List;

/** The client to measure: Pinwheel on one of its transports, or an HTTP library used directly ("raw"). */
enum Variant {
    JDK,
    APACHE,
    OKHTTP,
    JETTY,
    RAW_APACHE,
    RAW_OKHTTP,
    RAW_JETTY;

    private static final String RAW = "raw-";

    boolean isPinwheel() {
        return !Options.nameOf(this).startsWith(RAW);
    }

    /** Creates a v2 client. See {@link CommandLine} for the arguments. */
    BenchmarkClient connect(List<String> endpoints, Duration timeout, Mode mode) {
        String name = Options.nameOf(this);
        return isPinwheel()
                ? new PinwheelClient(name, endpoints, timeout)
                : RawClient.of(name.substring(RAW.length()), endpoints.get(0), timeout, mode != Mode.ASYNC);
    }

    /** Creates a v3 client. The raw variants use only the first endpoint. */
    KvCalls connectV3(ClientSetup setup) {
        String name = Options.nameOf(this);
        return isPinwheel()
                ? KvCalls.Pinwheel.connect(setup, name)
                : new KvCalls.Raw(RawGrpc.of(
                        name.substring(RAW.length()), setup.endpoints().get(0)));
    }
}
