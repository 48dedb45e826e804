package dev.pinwheel.etcd.spring.internal.reload;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** The beans that a change of some properties concerns. */
final class AffectedBeans {
    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory factory;
    private final Set<String> names;
    private final List<ConfigurationPropertiesBean> beans;

    AffectedBeans(ConfigurableApplicationContext context, Set<String> names) {
        this.context = context;
        this.names = Set.copyOf(names);
        factory = context.getBeanFactory();
        beans = ConfigurationPropertiesBean.getAll(context).values().stream()
                .filter(bean ->
                        factory.containsBeanDefinition(bean.getName()) && !(bean.getInstance() instanceof ScopedObject))
                .filter(bean -> namesOf(bean).findAny().isPresent())
                .toList();
    }

    /**
     * Binds and validates new instances, so that a bad value fails before a bean in use has it. Skips beans that only
     * their factory can create.
     */
    void bindCopies() {
        for (ConfigurationPropertiesBean bean : beans) {
            Class<?> type = ClassUtils.getUserClass(bean.getInstance());
            if (isBoundByConstructor(bean)) {
                ConstructorBound.from(factory, bean.getName(), type);
            } else if (factory.getBeanDefinition(bean.getName()).getFactoryMethodName() == null
                    && Stream.of(type.getDeclaredConstructors())
                            .allMatch(constructor -> constructor.getParameterCount() == 0)) {
                Object copy = BeanUtils.instantiateClass(type);
                factory.autowireBean(copy);
                factory.getBean(ConfigurationPropertiesBindingPostProcessor.class)
                        .postProcessBeforeInitialization(copy, bean.getName());
            }
        }
    }

    /** Gives the beans the values that the environment has now. */
    void refresh() {
        context.publishEvent(new ReloadEvent(context, names));
        context.getBean(RefreshScope.class).refreshAll();
        // Otherwise a bad value would fail each later use of such a bean.
        Stream.of(factory.getBeanDefinitionNames())
                .filter(name -> hasRefreshScope(name)
                        && !factory.getBeanDefinition(name).isLazyInit())
                .forEach(factory::getBean);
    }

    /** Returns the properties that Spring cannot bind again. */
    List<String> boundByConstructor() {
        return singletons()
                .filter(AffectedBeans::isBoundByConstructor)
                .flatMap(this::namesOf)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the properties without a value that stay in their beans. Version 5 of Spring Cloud resets them. */
    List<String> deletedButKept() {
        if (!String.valueOf(RefreshScope.class.getPackage().getImplementationVersion())
                .startsWith("4.")) {
            return List.of();
        }
        Environment environment = context.getEnvironment();
        return singletons()
                .filter(bean -> !isBoundByConstructor(bean))
                .flatMap(this::namesOf)
                // A list is bound as a whole, as long as it has an element.
                .filter(name -> !environment.containsProperty(name.replaceFirst("\\[\\d+]", "[0]")))
                .distinct()
                .sorted()
                .toList();
    }

    private Stream<ConfigurationPropertiesBean> singletons() {
        return beans.stream().filter(bean -> !hasRefreshScope(bean.getName()));
    }

    private boolean hasRefreshScope(String beanName) {
        return "refresh".equals(factory.getBeanDefinition(beanName).getScope());
    }

    private Stream<String> namesOf(ConfigurationPropertiesBean bean) {
        ConfigurationPropertyName prefix =
                ConfigurationPropertyName.of(bean.getAnnotation().prefix());
        return names.stream().filter(name -> prefix.isAncestorOf(ConfigurationPropertyName.adapt(name, '.')));
    }

    private static boolean isBoundByConstructor(ConfigurationPropertiesBean bean) {
        return bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT;
    }
}
