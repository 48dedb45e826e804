/**
 * Reads certificates and private keys from PEM or DER files. This package is internal; applications use
 * {@link dev.pinwheel.etcd.Tls}.
 */
@NullMarked
package dev.pinwheel.etcd.pem;

import org.jspecify.annotations.NullMarked;
