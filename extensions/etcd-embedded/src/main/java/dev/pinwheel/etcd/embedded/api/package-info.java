/** The credentials that the v2 API and the v3 API share. */
@NullMarked
package dev.pinwheel.etcd.embedded.api;

import org.jspecify.annotations.NullMarked;
