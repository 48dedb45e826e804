package dev.pinwheel.etcd.testing;

import java.lang.invoke.MethodType;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;

/** Finds a type's options by reflection, so that a test also covers the options that are added later. */
public final class Options {

    private Options() {}

    /**
     * Applies each option to a separate base object, and names each result after its option. An option is a public
     * instance method that returns the base object's class.
     *
     * @param skipped the names of the options to omit
     * @param samples arguments for the options, which take precedence over the built-in samples
     */
    public static <T> Stream<Named<T>> each(Class<T> type, Supplier<T> base, Set<String> skipped, Object... samples) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getReturnType() == type && !Modifier.isStatic(method.getModifiers()))
                .filter(method -> !skipped.contains(method.getName()))
                .sorted(Comparator.comparing(Method::toString))
                .map(option -> Named.of(option.getName(), type.cast(apply(option, base.get(), samples))));
    }

    /** Returns an argument for each parameter. The built-in samples are unlikely to be an option's default. */
    public static Object[] arguments(Executable executable, Object... samples) {
        return Stream.of(executable.getParameterTypes())
                .map(type -> sampleOf(MethodType.methodType(type).wrap().returnType(), samples))
                .toArray();
    }

    private static Object apply(Method option, Object base, Object[] samples) {
        try {
            return option.invoke(base, arguments(option, samples));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("failed to call " + option + ". Give the test a valid sample argument", e);
        }
    }

    private static Object sampleOf(Class<?> type, Object[] samples) {
        if (type.isEnum()) {
            Object[] constants = type.getEnumConstants();
            return constants[constants.length - 1];
        }
        return Stream.concat(Stream.of(samples), Stream.of(7, 7L, true, "sample", Duration.ofSeconds(7)))
                .filter(type::isInstance)
                .findFirst()
                .orElseThrow(() -> new AssertionError("give the test a sample argument of type " + type.getName()));
    }
}
