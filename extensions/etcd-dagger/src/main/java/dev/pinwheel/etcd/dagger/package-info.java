/**
 * The client for applications that use Dagger. Classes whose names end with "Factory" are generated, and may change.
 */
@NullMarked
package dev.pinwheel.etcd.dagger;

import org.jspecify.annotations.NullMarked;
