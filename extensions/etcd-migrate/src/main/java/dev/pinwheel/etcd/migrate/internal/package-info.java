/** What the library and the command share. Not for applications. */
@NullMarked
package dev.pinwheel.etcd.migrate.internal;

import org.jspecify.annotations.NullMarked;
