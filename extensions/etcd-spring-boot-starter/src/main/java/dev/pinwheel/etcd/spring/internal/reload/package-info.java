/** Reloads imported keys in a running application, using {@code spring-cloud-context}. */
@NullMarked
package dev.pinwheel.etcd.spring.internal.reload;

import org.jspecify.annotations.NullMarked;
