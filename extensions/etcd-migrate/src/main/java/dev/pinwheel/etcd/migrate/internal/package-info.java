/** Code shared by the library and the command. Not public API. */
@NullMarked
package dev.pinwheel.etcd.migrate.internal;

import org.jspecify.annotations.NullMarked;
