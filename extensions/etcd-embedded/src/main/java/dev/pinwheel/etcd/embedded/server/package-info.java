/** The name that the TLS configuration of a server had in the first versions. */
@NullMarked
package dev.pinwheel.etcd.embedded.server;

import org.jspecify.annotations.NullMarked;
