package dev.pinwheel.etcd.benchmarks.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.io.File;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Benchmarks jetcd, with the same options and output format as {@code bin/bench --api v3}. */
final class JetcdDriver {
    private JetcdDriver() {}

    public static void main(String... arguments) throws Exception {
        Options options = new Options(arguments);
        List<String> endpoints = options.list("--endpoints", "", Function.identity());
        boolean isExpert =
                options.parse("--settings", "default", Function.identity()).equals("expert");
        long begin = System.nanoTime();
        ClientBuilder builder = Client.builder().endpoints(endpoints.toArray(String[]::new));
        if (options.has("--cacert")) {
            File authority = options.parse("--cacert", "", File::new);
            builder.sslContext(tls -> tls.trustManager(authority));
        }
        Client client = (isExpert ? tuned(builder) : builder).build();
        PrintStream out = new PrintStream(System.out, true, UTF_8);
        if (options.has("--bench")) {
            client.getKVClient().get(bytes("/first")).get();
            long firstMicros = (System.nanoTime() - begin) / 1_000;
            new JetcdLoad(client, options).run(firstMicros, out);
            System.exit(0);
        }
        new JetcdWorkload(client, isExpert, new ResultLog(out)).start();
    }

    /**
     * Applies the settings that an experienced jetcd user would choose. The keepalive time is 10 s, which is the
     * minimum that grpc-java allows.
     */
    private static ClientBuilder tuned(ClientBuilder builder) {
        return builder.connectTimeout(Duration.ofSeconds(2))
                .keepaliveTime(Duration.ofSeconds(10))
                .keepaliveTimeout(Duration.ofSeconds(2))
                .keepaliveWithoutCalls(true)
                .retryDelay(50)
                .retryMaxDelay(500)
                .retryMaxAttempts(100)
                .retryMaxDuration(Duration.ofSeconds(10))
                .header("hasleader", "true")
                .interceptor(new Deadline());
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    /** Waits for a call, and cancels it if it takes too long. */
    static <T> T await(CompletableFuture<T> call, Duration atMost) throws Exception {
        try {
            return call.get(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            call.cancel(true);
            throw late;
        }
    }

    /** Adds a 2 s deadline to unary calls, because jetcd sets none. Lock calls are exempt and can wait indefinitely. */
    private static final class Deadline implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            boolean isLimited = method.getType() == MethodDescriptor.MethodType.UNARY
                    && !method.getFullMethodName().endsWith("/Lock");
            return next.newCall(method, isLimited ? options.withDeadlineAfter(2, TimeUnit.SECONDS) : options);
        }
    }
}
