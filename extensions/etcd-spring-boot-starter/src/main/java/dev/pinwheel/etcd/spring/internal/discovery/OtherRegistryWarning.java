package dev.pinwheel.etcd.spring.internal.discovery;

import java.util.ArrayList;
import java.util.List;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;

/** Logs one warning at startup if discovery is enabled, but other beans have made the starter back off. */
public final class OtherRegistryWarning implements SmartInitializingSingleton {
    private static final Log LOG = LogFactory.getLog(OtherRegistryWarning.class);

    private final ApplicationContext context;
    private final DiscoveryProperties properties;

    OtherRegistryWarning(ApplicationContext context, DiscoveryProperties properties) {
        this.context = context;
        this.properties = properties;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<String> effects = new ArrayList<>();
        if (!context.containsBean("etcdServiceDirectory")) {
            effects.add("does not look up services in etcd (it already has a discovery client bean)");
        }
        if (isRegistrationEnabled() && !context.containsBean("etcdRegistrar")) {
            effects.add("does not register in etcd (it already has an AutoServiceRegistration bean)");
        }
        if (!effects.isEmpty()) {
            LOG.warn(DiscoveryProperties.PREFIX + ".enabled is true, but this application "
                    + String.join(" and ", effects)
                    + ". To use etcd alongside another registry, see the Javadoc of EtcdDiscoveryAutoConfiguration");
        }
    }

    private boolean isRegistrationEnabled() {
        String autoRegistration =
                context.getEnvironment().getProperty("spring.cloud.service-registry.auto-registration.enabled", "true");
        return properties.register() && Boolean.parseBoolean(autoRegistration);
    }
}
