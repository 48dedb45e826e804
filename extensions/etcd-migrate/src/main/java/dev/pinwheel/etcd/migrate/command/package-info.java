/** The command {@code migrate-v2}. */
@NullMarked
package dev.pinwheel.etcd.migrate.command;

import org.jspecify.annotations.NullMarked;
