package dev.pinwheel.etcd.spring.internal.reload;

import java.util.List;
import java.util.Set;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;

/**
 * The change event that a {@link Reload} publishes. It has its own type so that it does not trigger another reload,
 * even if listeners run on other threads.
 */
final class ReloadEvent extends EnvironmentChangeEvent {
    private static final long serialVersionUID = 1;

    private final transient List<String> beans;
    private final boolean isRollback;

    ReloadEvent(ApplicationContext context, Set<String> names, List<String> beans, boolean isRollback) {
        super(context, names);
        this.beans = beans;
        this.isRollback = isRollback;
    }

    boolean isRollback() {
        return isRollback;
    }

    /** Returns the names of the {@code @ConfigurationProperties} beans whose properties have changed. */
    List<String> beans() {
        return beans;
    }
}
