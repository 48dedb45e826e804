/** Decides which fault applies to a request, and records the request for the journal. */
@NullMarked
package dev.pinwheel.etcd.embedded.control;

import org.jspecify.annotations.NullMarked;
