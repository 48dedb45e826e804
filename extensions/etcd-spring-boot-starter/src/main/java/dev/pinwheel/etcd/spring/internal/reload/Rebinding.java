package dev.pinwheel.etcd.spring.internal.reload;

import static org.springframework.context.support.AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;

import java.util.Map;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationEventMulticaster;

/**
 * Listens in place of Spring Cloud's rebinder, so that a {@link Reload} binds only the beans that it concerns. The
 * rebinder would bind all beans again, and its version 5 would erase what their {@code @Bean} methods have set.
 */
final class Rebinding implements ApplicationListener<EnvironmentChangeEvent> {
    private final Map<String, ConfigurationPropertiesRebinder> rebinders;
    private final ApplicationContext context;

    /** Takes rebinders by the names of their beans, and removes them from the listeners of the context. */
    Rebinding(Map<String, ConfigurationPropertiesRebinder> rebinders, ApplicationContext context) {
        this.rebinders = rebinders;
        this.context = context;
        ApplicationEventMulticaster listeners =
                context.getBean(APPLICATION_EVENT_MULTICASTER_BEAN_NAME, ApplicationEventMulticaster.class);
        rebinders.keySet().forEach(listeners::removeApplicationListenerBean);
        rebinders.values().forEach(listeners::removeApplicationListener);
    }

    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        for (ConfigurationPropertiesRebinder rebinder : rebinders.values()) {
            if (event instanceof ReloadEvent reload && context.equals(event.getSource())) {
                reload.beans().forEach(bean -> rebind(bean, rebinder));
            } else {
                rebinder.onApplicationEvent(event);
            }
        }
    }

    private static void rebind(String bean, ConfigurationPropertiesRebinder rebinder) {
        // The health of the refresh scope is DOWN while the rebinder remembers a failure.
        rebinder.getErrors().remove(bean);
        rebinder.rebind(bean);
    }
}
