package dev.pinwheel.etcd.internal.v2.nodes;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.KeysException;

/**
 * Lets a guest read the root of a namespace recursively with either of the patterns "/app/*" and "/app". No path
 * matches both: the first needs a trailing slash, and the second forbids it. Users need no fallback, because etcd
 * allows recursive calls with an exact pattern only for guests.
 */
public final class GuestReads {
    private GuestReads() {}

    /** Returns steps that run {@code read}. If etcd denies it to a guest, they retry it once at {@code exactPath}. */
    public static <T> Steps<T> withFallback(ApiCall<T> read, String exactPath) {
        Request first = read.request();
        if (first.path().equals(exactPath)) {
            return read;
        }
        Steps<T> asGuest = read.then(Steps::done, failure -> {
            if (failure instanceof KeysException refused && refused.code() == ErrorCode.UNAUTHORIZED) {
                return new ApiCall<>(new Request("GET", exactPath, first.query(), null, first.kind()), read.reader());
            }
            throw failure;
        });
        return context -> context.hasV2Password() ? read.start(context) : asGuest.start(context);
    }
}
