/** Reads the properties of {@code spring.config.import=etcd:…}. */
@NullMarked
package dev.pinwheel.etcd.spring.internal.config;

import org.jspecify.annotations.NullMarked;
