package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriteGateTest {
    @Test
    void writeThatStartsWhileTheGateOpens_keepsItsOrder() {
        ScriptedTransport transport = new ScriptedTransport();
        List<String> bodies = new ArrayList<>();
        try (EtcdV2Client client =
                clientOf(transport, "a").maxConcurrentCalls(1).build()) {
            transport.onAny(request -> {
                if (request.method().equals("GET")) {
                    return request.uri().toString().contains("wait=true") ? silence() : bar("get");
                }
                bodies.add(new String(request.body().orElseThrow(), UTF_8));
                if (bodies.size() == 1) {
                    var _ = client.async().keys().set("/foo", "3");
                }
                return bar("set");
            });
            client.async().keys().watch("/foo").subscribe(new IdleSubscriber());

            VirtualTime.join(CompletableFuture.allOf(
                    client.async().keys().set("/foo", "1"),
                    client.async().keys().set("/foo", "2")));
            VirtualTime.settle();

            assertThat(bodies).containsExactly("value=1", "value=2", "value=3");
        }
    }

    @Test
    void longChainOfReads_resumesAllWritesInOrder() {
        WriteGate gate = new WriteGate();
        CompletableFuture<Boolean> firstRead = new CompletableFuture<>();
        List<Integer> writes = IntStream.range(0, 20_000).boxed().toList();
        List<Integer> resumed = new ArrayList<>();
        for (int write : writes) {
            gate.closeUntil(write == 0 ? firstRead : CompletableFuture.completedFuture(true));
            gate.current().pass(() -> resumed.add(write));
        }
        assertThat(resumed).isEmpty();

        firstRead.complete(true);

        assertThat(resumed).isEqualTo(writes);
    }

    private static final class IdleSubscriber implements Flow.Subscriber<Object> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {}

        @Override
        public void onNext(Object event) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onComplete() {}
    }
}
