/**
 * The Apache HttpClient 5 transport. You only need to use
 * {@link dev.pinwheel.etcd.transport.apache.ApacheTransportFactory} directly to customize HttpClient.
 */
@NullMarked
package dev.pinwheel.etcd.transport.apache;

import org.jspecify.annotations.NullMarked;
