/**
 * The v3 store: keys with all their revisions, leases and watches. Each {@code StoreRequest} knows how to apply itself
 * to a {@code Store}; {@code Watches} then tells each {@code WatchQueue} what has changed.
 */
@NullMarked
package dev.pinwheel.etcd.embedded.state.v3;

import org.jspecify.annotations.NullMarked;
