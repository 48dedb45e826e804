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
        List<Class<?>> parts = ReflectionSupport.findAllClassesInPackage(
                        prefix,
                        type -> type.getPackageName().equals(prefix),
                        name -> name.endsWith(suffix) && !name.contains("$"))
                .stream()
                .sorted(Comparator.comparing(Class::getName))
                .toList();
        if (parts.isEmpty()) {
            throw new IllegalStateException("no class in " + prefix + " has a name that ends with " + suffix
                    + ", so the simulation would check nothing; keep these classes in the package of Parts");
        }
        return parts;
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
