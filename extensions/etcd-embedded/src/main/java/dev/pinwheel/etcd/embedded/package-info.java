/** An etcd cluster in memory for tests, with real gRPC and HTTP, faults on demand, and a journal of all requests. */
@NullMarked
package dev.pinwheel.etcd.embedded;

import org.jspecify.annotations.NullMarked;
