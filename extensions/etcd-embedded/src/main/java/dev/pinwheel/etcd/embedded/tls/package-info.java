/**
 * Valid and deliberately invalid certificates for tests. Start with
 * {@link dev.pinwheel.etcd.embedded.tls.CertificateAuthority}.
 */
@NullMarked
package dev.pinwheel.etcd.embedded.tls;

import org.jspecify.annotations.NullMarked;
