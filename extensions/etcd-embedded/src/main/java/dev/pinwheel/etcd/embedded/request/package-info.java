/** Received requests and the patterns that match them, used by both fault injection and the journal. */
@NullMarked
package dev.pinwheel.etcd.embedded.request;

import org.jspecify.annotations.NullMarked;
