/** The users, roles and tokens of the v3 API. The v2 API has its own accounts. */
@NullMarked
package dev.pinwheel.etcd.embedded.api.v3.auth;

import org.jspecify.annotations.NullMarked;
