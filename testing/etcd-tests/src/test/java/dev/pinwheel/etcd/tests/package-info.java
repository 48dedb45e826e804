/** Integration tests that span several modules. */
@NullMarked
package dev.pinwheel.etcd.tests;

import org.jspecify.annotations.NullMarked;
