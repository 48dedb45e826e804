/**
 * Distributed coordination recipes. Start with {@link dev.pinwheel.etcd.recipes.Recipes}.
 *
 * <h2 id="stored-keys">Stored keys</h2>
 *
 * <p>You need this table only to inspect the keys or share a lock with other applications. The format never changes.
 * {@code NAME} is the recipe's name, {@code LEASE} is the key's lease ID in hexadecimal, and {@code N} is a decimal
 * number starting at 0. "Text" is a human-readable description of the process.
 *
 * <table class="striped">
 *   <caption>The keys that each recipe stores</caption>
 *   <tr><th>recipe</th> <th>keys</th> <th>value</th> <th>shared with</th></tr>
 *   <tr><td>reentrant lock</td> <td>{@code NAME/LEASE}</td> <td>empty</td> <td>{@code locks()}, {@code etcdctl lock},
 *       Go's {@code Mutex}</td></tr>
 *   <tr><td>read-write lock</td> <td>{@code NAME/read/LEASE}, {@code NAME/write/LEASE}</td> <td>text</td> <td>Go's
 *       {@code RWMutex}</td></tr>
 *   <tr><td>semaphore</td> <td>{@code NAME/held/N}, {@code NAME/waiting/LEASE}</td> <td>text</td> <td></td></tr>
 *   <tr><td>shards</td> <td>{@code NAME/workers/LEASE}</td> <td>the number of shards</td> <td></td></tr>
 *   <tr><td>shards</td> <td>{@code NAME/owners/N}</td> <td>text</td> <td></td></tr>
 *   <tr><td>sequence</td> <td>{@code NAME}, without a lease</td> <td>the first free number</td> <td></td></tr>
 * </table>
 *
 * <p>Do not write lock, permit or shard keys directly. A {@code put} without a lease detaches the key from its lease,
 * so if the holder then crashes, the key blocks the lock, semaphore or shard until you delete it.
 */
@NullMarked
package dev.pinwheel.etcd.recipes;

import org.jspecify.annotations.NullMarked;
