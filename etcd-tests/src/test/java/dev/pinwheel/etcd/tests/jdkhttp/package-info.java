/** An example for authors of transports: a transport on the HTTP client of the JDK. */
@NullMarked
package dev.pinwheel.etcd.tests.jdkhttp;

import org.jspecify.annotations.NullMarked;
