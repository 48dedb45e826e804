package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.matrix.Cell;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Hints;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/**
 * A test method that a complete run includes. JUnit does not tell an extension which tests a filter has removed, so the
 * suite lists its tests itself.
 */
record PlannedTest(Class<?> chapter, Method method, Variant variant, Set<Rule> rules) {
    PlannedTest(Class<?> chapter, Method method, Variant variant) {
        this(chapter, method, variant, Certification.rulesOf(method).collect(Collectors.toUnmodifiableSet()));
    }

    /** Finds the tests of a suite, without the chapters and methods that do not apply. */
    static List<PlannedTest> findAll(Class<?> suite, BiPredicate<AnnotatedElement, Variant> applies) {
        return find(suite, Variant.FIRST, applies).toList();
    }

    private static Stream<PlannedTest> find(
            Class<?> type, Variant variant, BiPredicate<AnnotatedElement, Variant> applies) {
        Stream<PlannedTest> own =
                AnnotationSupport.findAnnotatedMethods(type, Certifies.class, HierarchyTraversalMode.TOP_DOWN).stream()
                        .filter(method -> applies.test(method, variant))
                        .map(method -> new PlannedTest(type, method, variant));
        Stream<PlannedTest> nested = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(outer -> Arrays.stream(outer.getDeclaredClasses()))
                .filter(inner -> inner.isAnnotationPresent(Nested.class) && applies.test(inner, variant))
                .flatMap(inner -> find(inner, variant.within(inner), applies));
        return Stream.concat(own, nested);
    }

    /** Returns this test for one set of arguments. A cell of the state matrix also certifies its event's rule. */
    PlannedTest invokedWith(List<Object> arguments) {
        Set<Rule> all = new HashSet<>(rules);
        if (arguments.get(0) instanceof Cell cell) {
            all.add(cell.eventRule());
        }
        return new PlannedTest(chapter, method, variant, Set.copyOf(all));
    }

    /** Whether this is the method that runs the cells of the state matrix. */
    boolean isMatrix() {
        return method.getParameterCount() > 0 && method.getParameterTypes()[0] == Cell.class;
    }

    /** Counts the applicable invocations of a method outside the matrix. JUnit does not expand a disabled method. */
    int invocations(TransportFactory factory) {
        if (!method.isAnnotationPresent(ParameterizedTest.class)) {
            return 1;
        }
        ValueSource values = method.getAnnotation(ValueSource.class);
        if (values != null) {
            return values.booleans().length + values.ints().length + values.longs().length + values.strings().length;
        }
        EnumSource constants = method.getAnnotation(EnumSource.class);
        if (constants != null) {
            int named = constants.names().length;
            return named > 0 ? named : countApplicable(method.getParameterTypes()[0].getEnumConstants(), factory);
        }
        return method.getAnnotation(CsvSource.class).value().length;
    }

    private static int countApplicable(Object[] arguments, TransportFactory factory) {
        return (int) Arrays.stream(arguments)
                .filter(argument -> !(argument instanceof OptionalArgument optional) || optional.appliesTo(factory))
                .count();
    }

    boolean certifies(Rule rule) {
        return rules.contains(rule);
    }

    /** Returns what to check if the test fails. */
    List<String> hints(boolean hasExchangeFailed) {
        Certifies test = method.getAnnotation(Certifies.class);
        return hasExchangeFailed ? Hints.afterFailure(rules, test.failureHint()) : Hints.of(rules, test.hint());
    }
}
