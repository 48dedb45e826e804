package dev.pinwheel.etcd.testing;

import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Speeds up the default build by running only a fixed sample of the TCK's tests. It applies to TCK subclasses tagged
 * with {@link #TAG}. JUnit loads this filter as a service.
 */
public final class TckSample implements PostDiscoveryFilter {
    /** The JUnit tag that enables this filter. Also add {@link Sampled#TAG}, so that CI runs the whole class. */
    public static final String TAG = "tck-sample";

    private static final int STEP = 8; // Selects one or two test methods from each TCK chapter.
    private static final List<String> ONLY_OVER_HTTP1 = List.of(":ListenerError]", ":Head]", ":Body]", ":Wire]");

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (Sampled.IS_SAMPLE
                && test.getTags().contains(TestTag.create(TAG))
                && test.getSource().orElse(null) instanceof MethodSource method) {
            return FilterResult.includedIf(
                    !isOmitted(test) && isInSample(method.getJavaClass(), method.getMethodName()));
        }
        return FilterResult.included("not sampled");
    }

    /**
     * Returns true for tests to skip entirely. These are the matrix tests outside the matrix's own sample, and chapters
     * that repeat other tests in a different mode.
     */
    private static boolean isOmitted(TestDescriptor test) {
        String id = test.getUniqueId().toString();
        return id.contains("MatrixRest]")
                || (id.contains("ExecuteOnCaller]") && !id.contains(":Caller]"))
                || (id.contains("OverHttp2]") && ONLY_OVER_HTTP1.stream().anyMatch(id::contains));
    }

    private static boolean isInSample(Class<?> chapter, String method) {
        List<String> candidates =
                AnnotationSupport.findAnnotatedMethods(chapter, Testable.class, HierarchyTraversalMode.TOP_DOWN)
                        .stream()
                        .filter(candidate -> !isRealTime(candidate))
                        .map(Method::getName)
                        .sorted()
                        .toList();
        return candidates.indexOf(method) % STEP == 0;
    }

    private static boolean isRealTime(Method test) {
        return AnnotationSupport.findRepeatableAnnotations(test, Tag.class).stream()
                .anyMatch(tag -> tag.value().equals("real-time"));
    }
}
