/** The journal of an embedded cluster. */
@NullMarked
package dev.pinwheel.etcd.embedded.journal;

import org.jspecify.annotations.NullMarked;
