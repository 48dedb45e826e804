package dev.pinwheel.etcd.spi.support;

import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Records each listener callback as a string, such as "start", "head 200", "data abc" or "failure CANCELLED". */
final class Recorder implements ResponseListener {
    final List<String> signals = new CopyOnWriteArrayList<>();

    private Consumer<String> reaction = _ -> {};
    private @Nullable Exchange exchange;
    private @Nullable TransportException failure;

    /** Sets an action that runs inside every callback and receives the recorded string. */
    Recorder reacting(Consumer<String> inCallback) {
        reaction = inCallback;
        return this;
    }

    Exchange exchange() {
        return java.util.Objects.requireNonNull(exchange);
    }

    TransportException failure() {
        return java.util.Objects.requireNonNull(failure);
    }

    @Override
    public void onStart(Exchange started) {
        exchange = started;
        signal("start");
    }

    @Override
    public void onHeaders(ResponseHead head) {
        signal("head " + head.status());
    }

    @Override
    public void onData(ByteBuffer chunk) {
        byte[] bytes = new byte[chunk.remaining()];
        chunk.get(bytes);
        signal("data " + new String(bytes, java.nio.charset.StandardCharsets.UTF_8));
    }

    @Override
    public void onComplete() {
        signal("complete");
    }

    @Override
    public void onFailure(TransportException failed) {
        failure = failed;
        signal("failure " + failed.kind());
    }

    private void signal(String signal) {
        signals.add(signal);
        reaction.accept(signal);
    }
}
