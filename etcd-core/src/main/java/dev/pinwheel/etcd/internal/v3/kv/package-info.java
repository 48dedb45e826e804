/** The v3 key-value API: single requests, and operations that span several, such as scans and {@code transact}. */
@NullMarked
package dev.pinwheel.etcd.internal.v3.kv;

import org.jspecify.annotations.NullMarked;
