/**
 * The v2 API: {@link dev.pinwheel.etcd.internal.v2.V2Protocol} adapts it to the engine, and the subpackages implement
 * the public interfaces.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v2;

import org.jspecify.annotations.NullMarked;
