/** Scripted servers that give tests control over every byte. */
@NullMarked
package dev.pinwheel.etcd.tck.server;

import org.jspecify.annotations.NullMarked;
