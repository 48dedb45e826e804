package dev.pinwheel.etcd.transport.apache;

import java.util.function.Consumer;
import org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;

/** The users' changes to the builders of the native clients. */
record Customizers(Consumer<HttpAsyncClientBuilder> asynchronous, Consumer<HttpClientBuilder> classic) {
    static final Customizers NONE = new Customizers(_ -> {}, _ -> {});

    boolean hasAsynchronous() {
        return !asynchronous.equals(NONE.asynchronous);
    }

    boolean hasClassic() {
        return !classic.equals(NONE.classic);
    }

    Customizers and(Consumer<HttpAsyncClientBuilder> next) {
        return new Customizers(asynchronous.andThen(next), classic);
    }

    Customizers andClassic(Consumer<HttpClientBuilder> next) {
        return new Customizers(asynchronous, classic.andThen(next));
    }
}
