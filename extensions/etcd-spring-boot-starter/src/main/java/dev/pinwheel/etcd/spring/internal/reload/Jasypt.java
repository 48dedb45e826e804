package dev.pinwheel.etcd.spring.internal.reload;

import dev.pinwheel.etcd.spring.internal.config.SourceGroup;
import java.lang.reflect.Method;
import java.util.Objects;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Has Jasypt wrap new property sources before they are validated. On its own, Jasypt only wraps them after the change
 * event.
 */
final class Jasypt {
    private static final String CONVERTER = "com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter";

    private Jasypt() {}

    static SourceGroup wrap(SourceGroup group, ApplicationContext context) {
        if (!ClassUtils.isPresent(CONVERTER, context.getClassLoader())) {
            return group;
        }
        Class<?> type = ClassUtils.resolveClassName(CONVERTER, context.getClassLoader());
        Object converter = context.getBeanProvider(type).getIfUnique();
        if (converter == null) {
            return group;
        }
        Method wrap = ClassUtils.getMethod(type, "makeEncryptable", PropertySource.class);
        return new SourceGroup(
                group.name(),
                group.sources().stream()
                        .<PropertySource<?>>map(source -> (PropertySource<?>)
                                Objects.requireNonNull(ReflectionUtils.invokeMethod(wrap, converter, source)))
                        .toList());
    }
}
