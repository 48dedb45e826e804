/** Helpers that the core shares with the recipes and the migration. Not for use by applications or transports. */
@NullMarked
package dev.pinwheel.etcd.support.internal;

import org.jspecify.annotations.NullMarked;
