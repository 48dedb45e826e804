/** The v2 keys API: builds requests and parses responses. The engine does the I/O. */
@NullMarked
package dev.pinwheel.etcd.internal.v2.keys;

import org.jspecify.annotations.NullMarked;
