package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;

/**
 * An error of the keys API.
 *
 * @param cause often a key; may be empty
 * @param index the store's index, or 0 if the request never reached the store
 */
public record KeysError(KeysErrorCode code, Bytes cause, long index) {}
