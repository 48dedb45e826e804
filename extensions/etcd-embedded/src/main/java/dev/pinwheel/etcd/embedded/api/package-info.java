/** Credential handling shared by the v2 and v3 APIs. */
@NullMarked
package dev.pinwheel.etcd.embedded.api;

import org.jspecify.annotations.NullMarked;
