package dev.pinwheel.etcd.tests.simulation;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.junit.platform.commons.support.ReflectionSupport;

/** Discovers workload and rule classes by name in this package and its subpackages. */
public final class ClassFinder {

    private ClassFinder() {}

    /** Returns the classes whose names end with the suffix, sorted by simple name. */
    public static List<Class<?>> named(String suffix) {
        String prefix = ClassFinder.class.getPackageName();
        List<Class<?>> classes = ReflectionSupport.findAllClassesInPackage(
                        prefix, _ -> true, name -> name.endsWith(suffix) && !name.contains("$"))
                .stream()
                .sorted(Comparator.comparing(Class::getSimpleName))
                .toList();
        if (classes.isEmpty()) {
            throw new IllegalStateException("no class in " + prefix + " has a name that ends with " + suffix
                    + ", so the simulation would check nothing; keep these classes in that package or below it");
        }
        return classes;
    }

    /** Calls a static method. */
    public static Object call(Class<?> type, String method, Object... arguments) {
        Class<?>[] types = new Class<?>[arguments.length];
        Arrays.setAll(types, i -> arguments[i].getClass());
        return ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(type, method, types)
                        .orElseThrow(() -> new IllegalStateException(type + " needs a static method " + method)),
                null,
                arguments);
    }
}
