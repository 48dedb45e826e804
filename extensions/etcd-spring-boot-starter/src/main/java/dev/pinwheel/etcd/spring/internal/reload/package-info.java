/**
 * Reloads imported keys in a running application, using {@code spring-cloud-context}.
 *
 * <p>{@link ConfigWatch} decides when to read etcd, and {@link Reload} applies each snapshot or rejects it as a whole.
 * A <i>reload</i> computes the {@link Change}, has {@link AffectedBeans} validate it on copies, rebinds the affected
 * singletons, and recreates the refresh-scoped beans, except for the {@link MessageListeners}. There are three rules.
 *
 * <ol>
 *   <li><b>A job belongs to the bean's name, not to an instance.</b> {@link Jobs} looks up the current instance for
 *       each run, and reschedules a job only if its schedule changes or it is reactive. {@link JobGate} delays runs
 *       until the reload's verdict, and while their bean is failing.
 *   <li><b>Every reload ends with a verdict.</b> It tries the new values, and if something fails, the old ones. A bean
 *       that fails with both, and uses no changed property, is having an outage, so the change is applied. Any other
 *       failure refuses the change, which is only tried again after a write, a refresh request or a restart of the
 *       watch. Without the condition on properties, an outage would let a wrong password through.
 *   <li><b>One loop recreates missing beans.</b> {@link RefreshedBeans} retries them until they work, because an
 *       instance whose health is DOWN may get no traffic that would. Listeners that needed such a bean then get the
 *       change event again.
 * </ol>
 *
 * <p><b>Invariant.</b> Once things are quiet, the application has the values of a fresh start on etcd's content, or
 * else it is refused and has those of an earlier content. Each job is scheduled once, and each message listener has one
 * consumer. {@code JobModelTest} checks this. The configuration guide lists the values that need a restart.
 *
 * <p><b>Threads.</b> All reads, reloads and retries run on the {@code etcd-config-watch} thread. Watch events and
 * Spring's events only set a flag and wake that thread. {@link WaitingRefresh} waits for a reload, and then runs Spring
 * Cloud's own refresh on the caller's thread. {@link ReloadWatchdog} reports a reload or a retry that blocks. The
 * application's threads can create a refresh-scoped bean at any time.
 */
@NullMarked
package dev.pinwheel.etcd.spring.internal.reload;

import org.jspecify.annotations.NullMarked;
