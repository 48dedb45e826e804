/** The JUnit 5 extension. It needs JUnit at run time. */
@NullMarked
package dev.pinwheel.etcd.embedded.junit;

import org.jspecify.annotations.NullMarked;
