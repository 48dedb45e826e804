package dev.pinwheel.etcd.tck;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.certification.RandomTest;
import dev.pinwheel.etcd.tck.certification.ReportFile;
import dev.pinwheel.etcd.tck.certification.Rerun;
import dev.pinwheel.etcd.tck.certification.Tries;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.AfterFailureMode;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.AroundTryHook;
import net.jqwik.api.lifecycle.LifecycleContext;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;
import net.jqwik.api.lifecycle.SkipExecutionHook;
import net.jqwik.api.lifecycle.TryExecutionResult;
import net.jqwik.api.lifecycle.TryExecutor;
import net.jqwik.api.lifecycle.TryLifecycleContext;
import org.opentest4j.TestAbortedException;

/**
 * Configures a jqwik property's seed and number of samples, and adds its result to the report. Skips the property if it
 * does not apply to the transport.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@AddLifecycleHook(ReportedProperty.Hook.class)
@interface ReportedProperty {
    RandomTest value();

    final class Hook implements SkipExecutionHook, AroundPropertyHook, AroundTryHook {
        @Override
        public SkipResult shouldBeSkipped(LifecycleContext context) {
            Object suite = ((PropertyLifecycleContext) context).testInstance();
            List<Rule> skips = suite instanceof TransportTck rules ? rules.skipsOf(test(context)) : List.of();
            if (!skips.isEmpty()) {
                String reason = "the transport skips " + Rule.ids(skips);
                report(suite).publishSkipped(test(context), reason);
                return SkipResult.skip(reason);
            }
            return SkipResult.doNotSkip();
        }

        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property)
                throws Throwable {
            Tries.configured().ifPresent(context.attributes()::setTries);
            Rerun.configuredSeed().ifPresent(seed -> {
                context.attributes().setSeed(seed);
                context.attributes().setAfterFailure(AfterFailureMode.RANDOM_SEED); // Ignores the last failure.
            });
            PropertyExecutionResult result = property.execute();
            Optional<String> reason = whyNotApplicable(context, context.testInstance());
            if (reason.isPresent()) {
                return result.mapTo(PropertyExecutionResult.Status.ABORTED, new TestAbortedException(reason.get()));
            }
            ReportFile report = report(context.testInstance());
            switch (result.status()) {
                case SUCCESSFUL -> report.publishPassed(test(context), result.countChecks());
                case FAILED -> {
                    String seed = result.seed().orElse("unknown");
                    report.publishFailed(test(context), seed);
                    int tries = context.attributes().tries().orElseThrow();
                    context.reporter().publishValue("again", Rerun.command(context.targetMethod(), seed, tries));
                }
                case ABORTED ->
                    report.publishSkipped(
                            test(context),
                            result.throwable().map(Throwable::getMessage).orElse("aborted"));
            }
            return withProtocol(test(context), result);
        }

        /** Wraps the failure only after shrinking, because jqwik tells failures apart by type and stack trace. */
        private static PropertyExecutionResult withProtocol(RandomTest test, PropertyExecutionResult result) {
            Optional<Throwable> failure = result.throwable();
            Optional<List<Object>> sample = result.falsifiedParameters();
            return result.status() == PropertyExecutionResult.Status.FAILED && failure.isPresent() && sample.isPresent()
                    ? result.mapToFailed(test.withProtocol(failure.get(), sample.get()))
                    : result;
        }

        /**
         * Stops a property that does not apply. This cannot be decided earlier, because the factory may be created in a
         * {@code BeforeProperty} method.
         */
        @Override
        public TryExecutionResult aroundTry(TryLifecycleContext context, TryExecutor sample, List<Object> parameters) {
            return whyNotApplicable(context, context.testInstance()).isPresent()
                    ? TryExecutionResult.satisfied(true)
                    : sample.execute(parameters);
        }

        private static Optional<String> whyNotApplicable(LifecycleContext context, Object suite) {
            return test(context).whyNotApplicable(() -> factory(suite));
        }

        private static RandomTest test(LifecycleContext context) {
            return context.findAnnotation(ReportedProperty.class).orElseThrow().value();
        }

        private static TransportFactory factory(Object suite) {
            return suite instanceof TransportTck rules ? rules.factory() : ((FailoverTck) suite).factory();
        }

        private static ReportFile report(Object suite) {
            Path directory = suite instanceof TransportTck rules ? rules.reports() : ((FailoverTck) suite).reports();
            return new ReportFile(factory(suite), directory);
        }
    }
}
