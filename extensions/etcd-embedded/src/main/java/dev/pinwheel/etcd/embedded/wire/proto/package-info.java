/** Reads and writes protobuf messages without generated classes. */
@NullMarked
package dev.pinwheel.etcd.embedded.wire.proto;

import org.jspecify.annotations.NullMarked;
