/** The {@code migrate-v2} command. */
@NullMarked
package dev.pinwheel.etcd.migrate.command;

import org.jspecify.annotations.NullMarked;
