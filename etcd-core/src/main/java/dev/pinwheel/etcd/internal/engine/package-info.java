/** Runs the calls and streams of every API version. */
@NullMarked
package dev.pinwheel.etcd.internal.engine;

import org.jspecify.annotations.NullMarked;
