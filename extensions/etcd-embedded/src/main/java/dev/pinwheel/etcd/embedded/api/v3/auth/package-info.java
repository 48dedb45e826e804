/** The users, roles and tokens of the v3 API. Those of the v2 API are separate. */
@NullMarked
package dev.pinwheel.etcd.embedded.api.v3.auth;

import org.jspecify.annotations.NullMarked;
