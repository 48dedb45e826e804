package dev.pinwheel.etcd.internal.engine;

import java.util.function.Function;

/** One call of an API as a value. */
public record ApiCall<T>(Request request, ResponseReader<T> reader) {

    /** Returns the same call with a converted result. */
    public <R> ApiCall<R> map(Function<T, R> conversion) {
        return new ApiCall<>(request, (sent, response) -> conversion.apply(reader.read(sent, response)));
    }
}
