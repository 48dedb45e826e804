/**
 * Reloads imported keys in a running application, using {@code spring-cloud-context}.
 *
 * <p>{@link ConfigWatch} decides when to read etcd, and {@link Reload} applies each snapshot or rejects it as a whole.
 * A <i>reload</i> computes the {@link Change}, has {@link AffectedBeans} validate it on copies, publishes a change
 * event, and destroys the refresh-scoped beans. {@link ScheduledBeans} then recreates them, those with jobs last, so
 * that jobs only start once the other beans have accepted the values. If a listener or a bean throws, a <i>rollback</i>
 * repeats these steps with the previous values, and continues past every failure.
 *
 * <p><b>States.</b> The configuration is <i>current</i> if the last snapshot was applied, and <i>refused</i> if it was
 * rejected. A refused change is <i>waiting</i> if the bean that failed it also fails with the previous values, which
 * suggests an outage rather than a bad value. Operators see both as {@code refused}. The other two states,
 * {@code stale} and {@code never_read}, report failed reads and blocked reloads.
 *
 * <p><b>Invariants.</b> {@code JobModelTest} checks these.
 *
 * <ul>
 *   <li><i>Once things are quiet, the application has the values of a fresh start on etcd's content, or else it is
 *       refused and has those of an earlier content.</i> The configuration guide lists the exceptions, such as values
 *       that need a restart. If a failing bean keeps a listener from handling the rollback, the next reload therefore
 *       covers the same properties again, even if they have been reverted.
 *   <li><i>A refused change that is known to be reverted or replaced is never applied.</i> With a watch, every reload
 *       starts with a read, so a waiting change also waits for etcd. Without one, the starter only knows what the last
 *       refresh request read, and a pending request goes first.
 *   <li><i>One change causes a bounded number of reloads. Each job is scheduled once, and each message listener has one
 *       working consumer.</i> Every reload restarts the jobs, so an endless series would run them far too often.
 *       {@link JobInstances} cancels the jobs of replaced instances, and a reload neither destroys nor recreates the
 *       {@link MessageListeners}, unless they also have jobs.
 *   <li><i>Health recovers without a request once the beans can be created.</i> A bean that fails keeps the refresh
 *       scope's health indicator DOWN, and an instance that is DOWN may get no traffic that would recreate the bean.
 *       This covers the beans that the starter creates, but not one that only fails when the application calls it.
 * </ul>
 *
 * <p><b>Threads.</b> All reads, reloads and retries run on the {@code etcd-config-watch} thread. Watch events and
 * Spring's events only set a flag and wake that thread. A {@link RefreshRequest} runs Spring Cloud's own refresh on the
 * caller's thread, while the watch thread waits for it. {@link ReloadWatchdog} reports a reload or a retry that blocks.
 * The application's threads can create a refresh-scoped bean at any time.
 *
 * <p><b>Retries.</b>
 *
 * <ul>
 *   <li>{@code ConfigWatch} retries a failed read or watch until it succeeds.
 *   <li>{@code ScheduledBeans} retries each bean that it could not create with the accepted values, whatever becomes of
 *       the change. It destroys no other bean to do so.
 *   <li>{@code Reload} tries a waiting change again when its bean has recovered, but at most twice for the same bean,
 *       because a bean may fail in every reload and still work on its own. Any other refused change is only tried again
 *       after a write, a refresh request or a restart of the watch.
 * </ul>
 */
@NullMarked
package dev.pinwheel.etcd.spring.internal.reload;

import org.jspecify.annotations.NullMarked;
