/** The versions of etcd that a cluster can behave like. */
@NullMarked
package dev.pinwheel.etcd.embedded.version;

import org.jspecify.annotations.NullMarked;
