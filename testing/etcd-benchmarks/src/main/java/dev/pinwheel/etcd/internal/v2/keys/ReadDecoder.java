package dev.pinwheel.etcd.internal.v2.keys;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import org.jspecify.annotations.NullMarked;
import tools.jackson.core.json.JsonFactory;

/** Exposes the internal parser for v2 read responses to the benchmarks. */
@NullMarked
public final class ReadDecoder {
    private final ApiCall<KeysResponse> get;

    /** Creates a decoder for responses to reads of the given key. */
    public ReadDecoder(String key) {
        get = KeysOperations.of(JsonFactory.builder().build(), CallKind.READ).get(key, GetOptions.none());
    }

    /** Parses a response. */
    public KeysResponse decode(Response response) throws UnreadableResponseException {
        return get.reader().read(get.request(), response);
    }
}
