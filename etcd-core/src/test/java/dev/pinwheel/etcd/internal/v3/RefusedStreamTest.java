package dev.pinwheel.etcd.internal.v3;

import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests how calls handle HTTP/2 REFUSED_STREAM and GOAWAY, and exceptions inside the client (F3, T5.2, E14). */
class RefusedStreamTest {
    private static final Reaction REFUSED = new Reaction.Fail(Kind.UNPROCESSED, true);

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    private EtcdClient.Builder oneEndpoint() {
        return etcd.builder().endpoints("http://a:1");
    }

    @Test
    void write_refusedAfterItWasForwarded_isInDoubt() {
        etcd.then(request -> {
            etcd.answer(request);
            return REFUSED;
        });
        try (EtcdClient client = etcd.client()) {
            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> client.kv().put("k", "v"));
            assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN);
        }
        assertThat(etcd.transport().hosts()).containsExactly("a");
    }

    @Test
    void read_thatIsRefused_isRepeatedOnce() {
        etcd.then(_ -> REFUSED);
        try (EtcdClient client = oneEndpoint().build()) {
            assertThat(client.kv().get("k")).isEmpty();
            etcd.then(_ -> REFUSED).then(_ -> REFUSED);
            assertThatThrownBy(() -> client.kv().get("k")).isInstanceOf(ClusterException.class);
        }
    }

    @Test
    void write_afterManyGoAways_isApplied() {
        AtomicInteger left = new AtomicInteger(5);
        TransportFactory factory =
                failing(_ -> left.getAndDecrement() > 0 ? TransportException.afterGoAway("going away", null) : null);
        try (EtcdClient client = oneEndpoint().transport(factory).build()) {
            client.kv().put("k", "v");
        }
        assertThat(etcd.store().entries()).containsEntry("k", "v");
        assertThat(etcd.transport().sent()).hasSize(1);
    }

    @Test
    void endlessGoAways_endAtDeadlineAfterFewRequests() {
        AtomicInteger sent = new AtomicInteger();
        TransportFactory factory = failing(_ -> {
            sent.incrementAndGet();
            return TransportException.afterGoAway("going away", null);
        });
        try (EtcdClient client =
                oneEndpoint().transport(factory).deadline(Duration.ofSeconds(1)).build()) {
            DeadlineExceededException failed = catchThrowableOfType(
                    DeadlineExceededException.class, () -> client.kv().put("k", "v"));
            assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        }
        assertThat(elapsed()).hasMillis(1_000);
        assertThat(sent).hasValueLessThan(20);
    }

    @Test
    void errorWhileResponseIsRead_isTheCause() {
        OutOfMemoryError full = new OutOfMemoryError("scripted");
        TransportFactory factory = failing(_ -> new TransportException(Kind.LISTENER, false, "threw", full));
        try (EtcdClient client =
                etcd.builder().transport(factory).maxConcurrentCalls(1).build()) {
            assertThat(catchThrowableOfType(
                            CallCancelledException.class, () -> client.kv().get("k")))
                    .hasCause(full)
                    .returns(Outcome.NOT_APPLIED, EtcdException::outcome);
            assertThat(catchThrowableOfType(
                            CallCancelledException.class, () -> client.kv().put("k", "v")))
                    .hasCause(full)
                    .returns(Outcome.UNKNOWN, EtcdException::outcome);
        }
    }

    @Test
    void transportThatThrows_endsCallAndFreesPermit() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        StackOverflowError thrown = new StackOverflowError();
        TransportFactory factory = failing(_ -> {
            if (isFirst.getAndSet(false)) {
                throw thrown;
            }
            return null;
        });
        try (EtcdClient client =
                etcd.builder().transport(factory).maxConcurrentCalls(1).build()) {
            assertThatThrownBy(() -> client.kv().get("k")).hasCause(thrown);
            assertThat(client.kv().get("k")).isEmpty();
        }
    }

    /** Fails each request with the exception from {@code failureOf}. A null result lets the request through. */
    private TransportFactory failing(Function<HttpRequest, TransportException> failureOf) {
        OpenExchanges open = new OpenExchanges();
        Transport transport = new Transport() {
            @Override
            public void execute(HttpRequest request, ResponseListener listener) {
                TransportException failure = failureOf.apply(request);
                if (failure == null) {
                    etcd.transport().execute(request, listener);
                } else {
                    open.start(listener).ifPresent(exchange -> exchange.fail(failure));
                }
            }

            @Override
            public void close() {
                etcd.transport().close();
            }
        };
        return new TransportFactory() {
            @Override
            public String name() {
                return "failing";
            }

            @Override
            public Set<Capability> capabilities() {
                return Set.of(Capability.GRPC);
            }

            @Override
            public Transport create(TransportConfig config) {
                return transport;
            }
        };
    }
}
