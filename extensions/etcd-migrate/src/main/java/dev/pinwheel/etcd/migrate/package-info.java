/** Migrates data from the v2 API to the v3 API. Start with {@link dev.pinwheel.etcd.migrate.V2Migration}. */
@NullMarked
package dev.pinwheel.etcd.migrate;

import org.jspecify.annotations.NullMarked;
