package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/**
 * A test method that a complete run includes. JUnit does not tell an extension which tests a filter has removed, so the
 * suite lists its tests itself.
 */
record PlannedTest(Class<?> chapter, Method method, boolean onCaller, Set<Rule> rules) {
    PlannedTest(Class<?> chapter, Method method, boolean onCaller) {
        this(chapter, method, onCaller, Certification.rulesOf(method).collect(Collectors.toUnmodifiableSet()));
    }

    /** Finds the tests of a suite, without the chapters and methods that do not apply. */
    static List<PlannedTest> findAll(Class<?> suite, Predicate<AnnotatedElement> applies) {
        return find(suite, false, applies).toList();
    }

    private static Stream<PlannedTest> find(Class<?> type, boolean onCaller, Predicate<AnnotatedElement> applies) {
        Stream<PlannedTest> own =
                AnnotationSupport.findAnnotatedMethods(type, Certifies.class, HierarchyTraversalMode.TOP_DOWN).stream()
                        .filter(applies)
                        .map(method -> new PlannedTest(type, method, onCaller));
        Stream<PlannedTest> nested = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(outer -> Arrays.stream(outer.getDeclaredClasses()))
                .filter(inner -> inner.isAnnotationPresent(Nested.class) && applies.test(inner))
                .flatMap(inner -> find(inner, onCaller || runsOnCaller(inner), applies));
        return Stream.concat(own, nested);
    }

    static boolean runsOnCaller(Class<?> chapter) {
        return AnnotationSupport.findAnnotation(chapter, RequiresCapability.class)
                .filter(required -> required.value() == Capability.CALLER_RUNS)
                .isPresent();
    }

    boolean certifies(Rule rule) {
        return rules.contains(rule);
    }
}
