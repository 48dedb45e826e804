package dev.pinwheel.etcd.spring.internal.reload;

import dev.pinwheel.etcd.spring.internal.config.SourceGroup;
import java.lang.reflect.Method;
import java.util.Objects;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Lets Jasypt wrap new sources before they are checked. By itself it does so only after the event of a change. */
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
