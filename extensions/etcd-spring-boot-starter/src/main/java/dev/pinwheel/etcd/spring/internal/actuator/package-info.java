/** Health, metrics and hidden secrets for Spring Boot Actuator. */
@NullMarked
package dev.pinwheel.etcd.spring.internal.actuator;

import org.jspecify.annotations.NullMarked;
