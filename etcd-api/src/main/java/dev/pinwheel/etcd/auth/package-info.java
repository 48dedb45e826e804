/** Types shared by the v2 and v3 authentication APIs. */
@NullMarked
package dev.pinwheel.etcd.auth;

import org.jspecify.annotations.NullMarked;
