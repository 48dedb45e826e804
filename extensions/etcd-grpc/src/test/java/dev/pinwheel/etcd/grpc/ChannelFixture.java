package dev.pinwheel.etcd.grpc;

import static dev.pinwheel.etcd.grpc.EtcdNameResolverProvider.entry;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * Starts an embedded cluster and registers the etcd name resolver. Tests can add real gRPC servers, each of which
 * responds with its own name.
 */
abstract class ChannelFixture {
    static final String SHOP = "services/shop";
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final MethodDescriptor<String, String> NAME = MethodDescriptor.newBuilder(new Text(), new Text())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Test/Name")
            .build();

    final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
    final EtcdClient etcd = EtcdClient.builder().endpoints(cluster.endpoints()).build();
    private EtcdNameResolverProvider provider = new EtcdNameResolverProvider(etcd);
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();

    @BeforeEach
    void registerProvider() {
        NameResolverRegistry.getDefaultRegistry().register(provider);
    }

    @AfterEach
    void closeEverything() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.forEach(Server::shutdownNow);
        NameResolverRegistry.getDefaultRegistry().deregister(provider);
        etcd.close();
        cluster.close();
    }

    /** Makes new channels find their servers through this client, instead of in the embedded cluster. */
    void resolveThrough(EtcdClient client) {
        NameResolverRegistry.getDefaultRegistry().deregister(provider);
        provider = new EtcdNameResolverProvider(client);
        registerProvider();
    }

    /** Starts a server, and returns its port. */
    int serve(String name, ServerCredentials credentials) throws IOException {
        ServerServiceDefinition service = ServerServiceDefinition.builder("Test")
                .addMethod(NAME, ServerCalls.asyncUnaryCall((_, response) -> {
                    response.onNext(name);
                    response.onCompleted();
                }))
                .build();
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .addService(service)
                .build();
        servers.add(server);
        return server.start().getPort();
    }

    /** Starts a server, registers it in etcd, and returns its key. */
    String register(String name) throws IOException {
        return register(serve(name, InsecureServerCredentials.create()));
    }

    String register(int port) {
        Put entry = entry(SHOP, "127.0.0.1:" + port);
        etcd.kv().put(entry);
        return entry.keyBytes().utf8();
    }

    ManagedChannel channel(String policy) {
        return open(Grpc.newChannelBuilder("etcd:///" + SHOP, InsecureChannelCredentials.create())
                .defaultLoadBalancingPolicy(policy));
    }

    ManagedChannel open(ManagedChannelBuilder<?> builder) {
        ManagedChannel channel = builder.build();
        channels.add(channel);
        return channel;
    }

    /** Returns the name of the server that responds, or the error message. */
    static String call(ManagedChannel channel) {
        try {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            return ClientCalls.blockingUnaryCall(channel, NAME, options, "");
        } catch (StatusRuntimeException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    static void awaitResponses(ManagedChannel channel, String... expected) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(Stream.generate(() -> call(channel)).limit(4))
                                .containsOnly(expected));
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String text) {
            return new ByteArrayInputStream(text.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
