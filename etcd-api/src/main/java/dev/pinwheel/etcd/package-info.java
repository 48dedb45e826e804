/**
 * Types shared by v2 and v3 clients: {@link dev.pinwheel.etcd.ClusterClient}, its builder, and the
 * {@linkplain dev.pinwheel.etcd.EtcdException exceptions}. Start with {@link dev.pinwheel.etcd.v3.EtcdClient}.
 */
@NullMarked
package dev.pinwheel.etcd;

import org.jspecify.annotations.NullMarked;
