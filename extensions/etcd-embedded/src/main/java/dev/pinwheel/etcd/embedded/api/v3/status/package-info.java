/** The errors of the v3 API, with etcd's codes and messages. */
@NullMarked
package dev.pinwheel.etcd.embedded.api.v3.status;

import org.jspecify.annotations.NullMarked;
