/** Formats requests as curl commands, for debugging. */
@NullMarked
package dev.pinwheel.etcd.internal.curl;

import org.jspecify.annotations.NullMarked;
