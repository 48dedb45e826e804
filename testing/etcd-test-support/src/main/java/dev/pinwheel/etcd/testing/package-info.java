/** Support for the tests of all modules: the project's files, other programs, and real etcd servers. */
@NullMarked
package dev.pinwheel.etcd.testing;

import org.jspecify.annotations.NullMarked;
