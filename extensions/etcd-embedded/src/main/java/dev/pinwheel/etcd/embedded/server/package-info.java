/** The deprecated original location of {@code ServerTls}, kept for compatibility. */
@NullMarked
package dev.pinwheel.etcd.embedded.server;

import org.jspecify.annotations.NullMarked;
