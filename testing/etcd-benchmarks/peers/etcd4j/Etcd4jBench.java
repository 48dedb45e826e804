package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import mousio.etcd4j.EtcdClient;
import mousio.etcd4j.responses.EtcdAuthenticationException;
import mousio.etcd4j.responses.EtcdException;
import mousio.etcd4j.responses.EtcdKeysResponse;
import mousio.etcd4j.responses.EtcdKeysResponse.EtcdNode;

/** Measures etcd4j with the driver of Pinwheel: blocking get, set and dir. See run.sh. */
final class Etcd4jBench implements BenchmarkClient {
    private final EtcdClient client;
    private final URI endpoint;

    private Etcd4jBench(List<String> endpoints) {
        client = new EtcdClient(endpoints.stream().map(URI::create).toArray(URI[]::new));
        endpoint = URI.create(endpoints.get(0));
    }

    public static void main(String... args) throws Exception {
        CommandLine line = CommandLine.of(new Options(args));
        try (Etcd4jBench client = new Etcd4jBench(line.endpoints())) {
            new LoadMeasurement(line, new TestCluster(line.endpoints()), client, System.out).run();
        }
        System.exit(0);
    }

    @Override
    public String name() {
        return "etcd4j";
    }

    @Override
    public KeysResponse call(Call call) throws IOException {
        try {
            EtcdKeysResponse response = switch (call.kind()) {
                case GET -> client.get(call.key()).send().get();
                case SET -> client.put(call.key(), call.value()).send().get();
                case DIR -> client.getDir(call.key()).recursive().send().get();
                default -> throw new IllegalArgumentException("not measured: " + call);
            };
            return new KeysResponse(Action.GET, Optional.of(node(response.node)), Optional.empty(), 0, "", endpoint);
        } catch (EtcdException | EtcdAuthenticationException | TimeoutException failed) {
            throw new IOException(failed);
        }
    }

    private static Node node(EtcdNode node) {
        List<Node> nodes = node.nodes == null
                ? List.of()
                : node.nodes.stream().map(Etcd4jBench::node).toList();
        String value = node.value == null ? "" : node.value;
        return new Node(node.key, value, node.dir, nodes, 0, 0, Optional.empty(), Optional.empty());
    }

    @Override
    public CompletableFuture<KeysResponse> start(Call call) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Watch watch(String key, long after) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Runnable subscribe(String key, long after, Consumer<Node> onEvent, Consumer<Throwable> onEnd) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String errorClass(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof EtcdException refused
                ? "etcd:" + refused.errorCode
                : cause.getClass().getSimpleName();
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (IOException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
