/** Runnable examples. Start with {@link dev.pinwheel.etcd.examples.Quickstart}. */
@NullMarked
package dev.pinwheel.etcd.examples;

import org.jspecify.annotations.NullMarked;
