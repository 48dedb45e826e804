/** Service discovery and registration for Spring Cloud, in the format of Go's {@code clientv3/naming/endpoints}. */
@NullMarked
package dev.pinwheel.etcd.spring.internal.discovery;

import org.jspecify.annotations.NullMarked;
