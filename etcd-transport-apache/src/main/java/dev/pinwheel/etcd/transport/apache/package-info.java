/**
 * The Apache HttpClient 5 transport. You only need to use
 * {@link dev.pinwheel.etcd.transport.apache.ApacheTransportFactory} directly to customize HttpClient.
 *
 * <p>With this transport, an HTTP/2 stream stalls once it has received enough padding to fill its flow-control window,
 * which is 1 MiB by default. etcd sends no padding, but if your proxy adds it, use another transport.
 */
@NullMarked
package dev.pinwheel.etcd.transport.apache;

import org.jspecify.annotations.NullMarked;
