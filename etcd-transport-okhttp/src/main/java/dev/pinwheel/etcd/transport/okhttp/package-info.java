/**
 * The OkHttp transport. You only need to use {@link dev.pinwheel.etcd.transport.okhttp.OkHttpTransportFactory} directly
 * to customize the OkHttp client.
 */
@NullMarked
package dev.pinwheel.etcd.transport.okhttp;

import org.jspecify.annotations.NullMarked;
