/** The command line interface, for clients in other languages. */
@NullMarked
package dev.pinwheel.etcd.embedded.command;

import org.jspecify.annotations.NullMarked;
