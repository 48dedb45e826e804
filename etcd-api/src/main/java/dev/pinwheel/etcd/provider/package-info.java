/**
 * Internal interfaces that connect the API, the recipes and the Spring starter to {@code etcd-core}. Not for use by
 * applications.
 */
@NullMarked
package dev.pinwheel.etcd.provider;

import org.jspecify.annotations.NullMarked;
