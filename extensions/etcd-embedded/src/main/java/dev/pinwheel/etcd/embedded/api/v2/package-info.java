/** The HTTP API of a member. */
@NullMarked
package dev.pinwheel.etcd.embedded.api.v2;

import org.jspecify.annotations.NullMarked;
