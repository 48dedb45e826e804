/**
 * Types shared by v2 and v3 clients: {@link dev.pinwheel.etcd.ClusterClient}, its builder, and the
 * {@linkplain dev.pinwheel.etcd.EtcdException exceptions}. Start with {@link dev.pinwheel.etcd.v3.EtcdClient}.
 *
 * <h2 id="threads">Threads that can deadlock</h2>
 *
 * <p>A static initializer must not wait for a job or a credentials supplier that is defined in the same class. Those
 * run on another thread, which waits for the class to be initialized.
 *
 * <h2 id="log">The log</h2>
 *
 * <p>The thread {@code etcd-log} writes the client's lines. If it falls 10,000 lines behind, the oldest are dropped,
 * and a warning says how many. Closing the client waits up to 2 s for the remaining lines, and so does the JVM's exit.
 * If the logging library has already shut down by then, as {@code java.util.logging} and Log4j do, warnings go to
 * standard error. A shutdown hook that uses the client must close it, or the hook's lines can be lost.
 */
@NullMarked
package dev.pinwheel.etcd;

import org.jspecify.annotations.NullMarked;
