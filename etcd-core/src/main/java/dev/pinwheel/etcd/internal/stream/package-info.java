/** Delivers watch events, or events of any other type, to a blocking caller or a {@code Flow.Subscriber}. */
@NullMarked
package dev.pinwheel.etcd.internal.stream;

import org.jspecify.annotations.NullMarked;
