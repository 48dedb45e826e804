/** Tests the ShedLock provider without Spring. */
@NullMarked
package dev.pinwheel.etcd.tests.shedlock;

import org.jspecify.annotations.NullMarked;
