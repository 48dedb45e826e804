package dev.pinwheel.etcd.spring.internal.reload;

import java.util.Set;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;

/**
 * The event of a {@link Reload}. It must not start another one, even if listeners run on other threads.
 *
 * <p>Its source is the environment. If it were the context, Spring Cloud would bind all beans again, and its version 5
 * would erase what their {@code @Bean} methods have set.
 */
final class ReloadEvent extends EnvironmentChangeEvent {
    private static final long serialVersionUID = 1;

    ReloadEvent(ApplicationContext context, Set<String> names) {
        super(context.getEnvironment(), names);
    }
}
