/** The v2 auth API: users, roles, and enabling or disabling authentication. The engine does the I/O. */
@NullMarked
package dev.pinwheel.etcd.internal.v2.auth;

import org.jspecify.annotations.NullMarked;
