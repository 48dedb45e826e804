/** Test helpers shared by all modules. They locate project files and external programs, and start real etcd servers. */
@NullMarked
package dev.pinwheel.etcd.testing;

import org.jspecify.annotations.NullMarked;
