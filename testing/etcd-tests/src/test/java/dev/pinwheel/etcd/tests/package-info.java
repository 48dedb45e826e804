/** The tests of the project as a whole. */
@NullMarked
package dev.pinwheel.etcd.tests;

import org.jspecify.annotations.NullMarked;
