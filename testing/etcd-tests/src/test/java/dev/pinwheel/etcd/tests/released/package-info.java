/** Programs, data and commands of released versions, which every later version must accept. */
@NullMarked
package dev.pinwheel.etcd.tests.released;

import org.jspecify.annotations.NullMarked;
