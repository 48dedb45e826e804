/**
 * Tests every connection state with every event, on every protocol. Each combination is a <em>cell</em>. The call that
 * is put into the state is the <em>subject</em>. A second call, the <em>bystander</em>, has been fully received by the
 * server and is waiting for its response.
 */
@NullMarked
package dev.pinwheel.etcd.tck.matrix;

import org.jspecify.annotations.NullMarked;
