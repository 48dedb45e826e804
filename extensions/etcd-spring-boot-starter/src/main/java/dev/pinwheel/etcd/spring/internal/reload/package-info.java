/** Applies changes of the imported keys to a running application, with {@code spring-cloud-context}. */
@NullMarked
package dev.pinwheel.etcd.spring.internal.reload;

import org.jspecify.annotations.NullMarked;
