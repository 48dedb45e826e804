/** Service connections for Testcontainers and Docker Compose. */
@NullMarked
package dev.pinwheel.etcd.spring.internal.containers;

import org.jspecify.annotations.NullMarked;
