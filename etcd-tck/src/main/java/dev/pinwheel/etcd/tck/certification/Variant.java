package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.spi.Capability;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * One of the ways in which a chapter runs. The test classes around the chapter choose it.
 *
 * @param onCaller whether exchanges run with {@code executeOnCaller}
 * @param againOverHttp2 whether the chapter has also run over HTTP/1.1, and now runs over HTTP/2
 */
record Variant(boolean onCaller, boolean againOverHttp2) {
    static final Variant FIRST = new Variant(false, false);

    static Variant of(ExtensionContext context) {
        Variant outer = context.getParent().map(Variant::of).orElse(FIRST);
        return context.getTestClass().map(outer::within).orElse(outer);
    }

    /** Returns the variant of the tests within a nested class. */
    Variant within(Class<?> nested) {
        boolean needsCaller = AnnotationSupport.findAnnotation(nested, RequiresCapability.class)
                .filter(required -> required.value() == Capability.CALLER_RUNS)
                .isPresent();
        return new Variant(onCaller || needsCaller, againOverHttp2 || nested.isAnnotationPresent(AgainOverHttp2.class));
    }

    /** Returns words such as "over HTTP/2", or "" for the first variant. */
    String inWords() {
        List<String> words = new ArrayList<>();
        if (onCaller) {
            words.add("with executeOnCaller");
        }
        if (againOverHttp2) {
            words.add("over HTTP/2");
        }
        return String.join(" ", words);
    }
}
