/** The Spring Boot starter. The packages below {@code internal} are not for applications, and may change. */
@NullMarked
package dev.pinwheel.etcd.spring;

import org.jspecify.annotations.NullMarked;
