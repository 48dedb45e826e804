/** Tells the application what its client does: events, the log, observers and statistics. */
@NullMarked
package dev.pinwheel.etcd.internal.observe;

import org.jspecify.annotations.NullMarked;
