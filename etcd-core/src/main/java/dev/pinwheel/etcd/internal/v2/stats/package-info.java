/** The v2 statistics API: builds requests, parses responses and searches for the leader. The engine does the I/O. */
@NullMarked
package dev.pinwheel.etcd.internal.v2.stats;

import org.jspecify.annotations.NullMarked;
