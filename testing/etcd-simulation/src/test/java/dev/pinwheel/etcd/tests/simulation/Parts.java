package dev.pinwheel.etcd.tests.simulation;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.junit.platform.commons.support.ReflectionSupport;

/** Finds the usages and rules of this package, so that a new feature needs only new files. */
final class Parts {

    private Parts() {}

    /** Returns the classes whose names end so, in the order of their names. */
    static List<Class<?>> named(String suffix) {
        String prefix = Parts.class.getPackageName();
        return ReflectionSupport.findAllClassesInPackage(
                        prefix,
                        type -> type.getPackageName().equals(prefix),
                        name -> name.endsWith(suffix) && !name.contains("$"))
                .stream()
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    /** Calls a static method. */
    static Object call(Class<?> type, String method, Object... arguments) {
        Class<?>[] types = new Class<?>[arguments.length];
        Arrays.setAll(types, i -> arguments[i].getClass());
        return ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(type, method, types)
                        .orElseThrow(() -> new IllegalStateException(type + " needs a static method " + method)),
                null,
                arguments);
    }
}
