/** The errors of the v3 API, with the codes and texts of etcd. */
@NullMarked
package dev.pinwheel.etcd.embedded.api.v3.status;

import org.jspecify.annotations.NullMarked;
