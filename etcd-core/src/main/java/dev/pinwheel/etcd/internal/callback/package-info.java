/** The threads that run code of the application, and the link between a future and its work. */
@NullMarked
package dev.pinwheel.etcd.internal.callback;

import org.jspecify.annotations.NullMarked;
