/**
 * The Spring Boot starter. The packages below {@code internal} are not for applications, and may change.
 *
 * <p>{@link dev.pinwheel.etcd.spring.EtcdAutoConfiguration} describes the client and its health,
 * {@link dev.pinwheel.etcd.spring.EtcdDiscoveryAutoConfiguration} the discovery, and
 * {@link dev.pinwheel.etcd.spring.EtcdLocksAutoConfiguration} the locks. This page has the details of the configuration
 * that {@code spring.config.import=etcd:…} reads; the guide "Configuration from etcd" shows its usual use.
 *
 * <h2 id="imports">Imports</h2>
 *
 * <p>An import runs before any bean exists. So it uses the properties of the client, and neither customizers nor a bean
 * of the type {@link dev.pinwheel.etcd.spring.EtcdConnectionDetails}. The starter reads etcd last, so that files, other
 * imports and {@code EnvironmentPostProcessor}s can provide the endpoints and the password. That is why values in etcd
 * cannot activate profiles or add imports. AOT processing and {@code ConfigDataApplicationContextInitializer} do not
 * read etcd.
 *
 * <p>With {@code pinwheel.etcd.wait-for-ready}, the start waits until the deadline for an etcd that cannot be reached,
 * unless all imports are optional. Reloads, discovery and ShedLock never wait in that way.
 *
 * <ul>
 *   <li>If no profile is active, Boot's default profiles apply. If the user may not read the prefix of a default
 *       profile, or an imported file's variant for a profile, the starter skips those keys.
 *   <li>Files with other names than {@code application} always apply, in the order of their keys. So
 *       {@code application.yml} overrides {@code all.yml}, and {@code db-pool.yml} overrides both.
 *   <li>Values are in UTF-8, or in UTF-16 with a byte-order mark. A {@code .properties} file may also be in Latin-1.
 *       The starter removes the line break at the end of a value of one line, but keeps its spaces.
 *   <li>The old property {@code spring.profiles} in a document counts as {@code spring.config.activate.on-profile},
 *       with a warning.
 * </ul>
 *
 * <table class="striped">
 *   <caption>The limits on the size of the configuration</caption>
 *   <tr><th>what</th><th>at most</th></tr>
 *   <tr><td>a file</td><td>4 million characters and 1,000 documents</td></tr>
 *   <tr><td>the nesting of YAML</td><td>50 levels</td></tr>
 *   <tr><td>YAML with its aliases written out</td><td>100 levels, 100,000 values and 16 million characters</td></tr>
 *   <tr><td>the expansion of one property</td><td>10,000 placeholders; while any property has more, the starter refuses
 *   all changes</td></tr>
 * </table>
 *
 * <h2 id="reload">Reload</h2>
 *
 * <p>After a change, the starter waits 100 ms for more changes, and updates the {@code Environment}. Then it publishes
 * an {@code EnvironmentChangeEvent}, which binds the {@code @ConfigurationProperties} beans whose properties have
 * changed. Last, it recreates all beans with {@code @RefreshScope}, even those that the change does not concern. A
 * {@code fixedDelay} job of such a bean then runs at once, or after its {@code initialDelay}. If an
 * {@code ApplicationListener} for the event needs the new values of a {@code @ConfigurationProperties} bean, give it
 * {@code @DependsOn("configurationPropertiesRebinder")} and no order.
 *
 * <p>{@code POST /actuator/refresh} reads etcd and waits for the result. {@code ContextRefresher.refresh()} starts the
 * same read, but does not wait for it. Spring Cloud 5 resets a {@code @ConfigurationProperties} bean when one of its
 * own properties changes, and all such beans after that request. The starter warns if a logger or a bean keeps the
 * value of a deleted key.
 *
 * <p>If an edit only moves lines, the starter updates the {@code Environment} and rebinds nothing, unless the edit
 * reorders a {@code Map} in a bean that has both {@code @ConfigurationProperties} and {@code @RefreshScope}. In that
 * case, the event names the map, and all beans with {@code @RefreshScope} are recreated. Singletons keep their order.
 *
 * <p>A log group's new level applies to the members that the group had at startup, except those that have their own
 * level.
 *
 * <p>If a reload takes longer than 30 s, the starter logs one warning and reports the state {@code stale} until the
 * reload finishes. An application in the state {@code never_read} stays in that state.
 *
 * <h2 id="checks">The check of a change</h2>
 *
 * <p>Before the starter applies a change, it checks the types and constraints of {@code @ConfigurationProperties},
 * {@code @Value}, {@code @Scheduled}, {@code logging.level} and {@code spring.main}. It refuses the whole change if one
 * value fails that check, if a file is invalid, or if a required import would have no keys left. It also takes a change
 * back if a listener or a bean with {@code @RefreshScope} throws. After a refusal, it tries again with each later
 * change.
 *
 * <p>The starter cannot check a property that nothing binds, SpEL that uses a bean or a class, placeholders in other
 * annotations, or values that the application reads from the {@code Environment}.
 *
 * <p>A refused value is in the {@code Environment} during the check. It can also reach {@code @ConfigurationProperties}
 * beans that come from {@code @Bean} methods or have injected constructors, because the starter cannot try it on a copy
 * of those. If the refused change has added a key, such a bean may keep the refused value, and the log warns of that.
 *
 * <p>The check calls the setters of a copy of each affected bean. The copy is autowired, but does not receive callbacks
 * such as {@code EnvironmentAware} or {@code @PostConstruct}. Because setters may write to static fields, the starter
 * calls them again with the old values if the change is rejected. This cannot undo a property that the change added.
 *
 * <h2 id="secrets">Secrets</h2>
 *
 * <p>The starter's log lines and failure reports name only properties and keys. They also leave out the names of
 * properties that have no value, because those can be lines of a pasted private key. Even with {@code show-values}, the
 * actuator hides these values:
 *
 * <ul>
 *   <li>{@code pinwheel.etcd.password}, and a {@code pinwheel.etcd.username} with a colon, which a password may follow;
 *   <li>imported values that are encrypted, and those whose names contain words such as {@code password},
 *       {@code secret}, {@code token} or {@code key};
 *   <li>imported URLs with credentials, and private keys;
 *   <li>values that contain one of these secrets, because a placeholder may have put it there. So a very short secret
 *       can hide harmless values.
 * </ul>
 */
@NullMarked
package dev.pinwheel.etcd.spring;

import org.jspecify.annotations.NullMarked;
