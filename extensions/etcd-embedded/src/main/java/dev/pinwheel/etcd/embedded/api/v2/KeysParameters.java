package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v2.Comparison;
import dev.pinwheel.etcd.embedded.state.v2.KeysErrorCode;
import dev.pinwheel.etcd.embedded.state.v2.KeysException;
import dev.pinwheel.etcd.embedded.state.v2.NodeKind;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** The parameters of a keys request. All of them are validated, even those that the HTTP method ignores. */
record KeysParameters(
        Comparison comparison,
        boolean recursive,
        boolean sorted,
        boolean waitsForEvents,
        boolean stream,
        OptionalLong waitIndex,
        boolean isDirectory,
        boolean quorum,
        boolean noValueOnSuccess,
        OptionalLong ttl,
        Optional<Boolean> prevExist,
        boolean refresh,
        Bytes value) {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** Validates the parameters in the same order as etcd, because the response reports only the first error. */
    static KeysParameters of(Request request) throws KeysException {
        Form form = Form.of(request);
        OptionalLong prevIndex = form.index("prevIndex");
        OptionalLong waitIndex = form.index("waitIndex");
        boolean recursive = form.flag("recursive");
        boolean sorted = form.flag("sorted");
        boolean waitsForEvents = form.flag("wait");
        boolean isDirectory = form.flag("dir");
        boolean quorum = form.flag("quorum");
        boolean stream = form.flag("stream");
        if (waitsForEvents && !request.method().equals("GET")) {
            throw new KeysException(KeysErrorCode.INVALID_FIELD, "\"wait\" can only be used with GET requests");
        }
        Optional<Bytes> prevValue = form.value("prevValue");
        if (prevValue.isPresent() && prevValue.get().isEmpty()) {
            throw new KeysException(KeysErrorCode.PREV_VALUE_REQUIRED, "\"prevValue\" cannot be empty");
        }
        boolean noValueOnSuccess = form.flag("noValueOnSuccess");
        OptionalLong ttl = form.seconds("ttl");
        Optional<Boolean> prevExist = form.flag("prevExist", "prevExist");
        boolean refresh = form.flag("refresh", "refresh").orElse(false);
        Bytes value = form.value("value").orElse(Bytes.EMPTY);
        if (refresh && !value.isEmpty()) {
            throw new KeysException(KeysErrorCode.REFRESH_VALUE, "A value was provided on a refresh");
        }
        if (refresh && ttl.isEmpty()) {
            throw new KeysException(KeysErrorCode.REFRESH_TTL_REQUIRED, "No TTL value set");
        }
        return new KeysParameters(
                new Comparison(prevValue, prevIndex),
                recursive,
                sorted,
                waitsForEvents,
                stream,
                waitIndex,
                isDirectory,
                quorum,
                noValueOnSuccess,
                ttl,
                prevExist,
                refresh,
                value);
    }

    /** Returns whether the request is a watch. A quorum read ignores {@code wait}. */
    boolean isWatch() {
        return waitsForEvents && !quorum;
    }

    boolean compares() {
        return comparison.value().isPresent() || comparison.modifiedIndex().isPresent();
    }

    NodeKind kind() {
        return isDirectory ? NodeKind.DIRECTORY : NodeKind.FILE;
    }

    /** Returns the value to write; empty for a refresh, which keeps the old one. */
    Optional<Bytes> newValue() {
        return refresh ? Optional.empty() : Optional.of(value);
    }

    Optional<Instant> expiration(Instant now) {
        return ttl.stream()
                // Overflows for a very large TTL, as in etcd.
                .map(seconds -> now.getEpochSecond() * NANOS_PER_SECOND + now.getNano() + seconds * NANOS_PER_SECOND)
                .filter(nanos -> nanos != 0)
                .mapToObj(nanos -> Instant.ofEpochSecond(0, nanos))
                .findFirst();
    }
}
