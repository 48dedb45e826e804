package dev.pinwheel.etcd.embedded.state.v3;

import java.util.Optional;

/** The result of a {@link Put}, with the previous revision of the key if the client wants it. */
public record PutResult(long revision, Optional<KeyValue> previous) implements TxnOperationResult {}
