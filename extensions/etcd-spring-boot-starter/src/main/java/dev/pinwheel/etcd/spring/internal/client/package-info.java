/** Builds the client from properties and connection details. */
@NullMarked
package dev.pinwheel.etcd.spring.internal.client;

import org.jspecify.annotations.NullMarked;
