/** The provider for ShedLock, which needs no Spring. */
@NullMarked
package dev.pinwheel.etcd.tests.shedlock;

import org.jspecify.annotations.NullMarked;
