/** The tests, with one class per chapter. Each test names the rules that it certifies. */
@NullMarked
package dev.pinwheel.etcd.tck.chapter;

import org.jspecify.annotations.NullMarked;
