/** Tests that every transport runs from its own module. */
@NullMarked
package dev.pinwheel.etcd.testing.transport;

import org.jspecify.annotations.NullMarked;
