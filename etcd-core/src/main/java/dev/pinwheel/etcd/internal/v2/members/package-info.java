/** The blocking and asynchronous v2 members APIs. Both delegate to {@code MembersOperations}. */
@NullMarked
package dev.pinwheel.etcd.internal.v2.members;

import org.jspecify.annotations.NullMarked;
