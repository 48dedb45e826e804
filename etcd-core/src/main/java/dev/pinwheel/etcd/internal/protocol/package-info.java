/** Describes requests, responses and failures of every API version. Sends nothing. */
@NullMarked
package dev.pinwheel.etcd.internal.protocol;

import org.jspecify.annotations.NullMarked;
