package dev.pinwheel.etcd.tck;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.certification.RandomTest;
import dev.pinwheel.etcd.tck.certification.ReportFile;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Path;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.LifecycleContext;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;
import net.jqwik.api.lifecycle.SkipExecutionHook;

/** Skips a random test that does not apply to the transport, and adds the result of any other to the report. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@AddLifecycleHook(Reported.Hook.class)
@interface Reported {
    RandomTest value();

    final class Hook implements SkipExecutionHook, AroundPropertyHook {
        @Override
        public SkipResult shouldBeSkipped(LifecycleContext context) {
            Object suite = ((PropertyLifecycleContext) context).testInstance();
            if (suite instanceof TransportTck rules && rules.skipsRuleOfRandomExchanges()) {
                String reason = "the transport skips a rule that the random exchanges test";
                report(suite).publishSkipped(test(context), reason);
                return SkipResult.skip(reason);
            }
            return test(context)
                    .whyNotApplicable(factory(suite))
                    .map(SkipResult::skip)
                    .orElseGet(SkipResult::doNotSkip);
        }

        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property)
                throws Throwable {
            PropertyExecutionResult result = property.execute();
            ReportFile report = report(context.testInstance());
            switch (result.status()) {
                case SUCCESSFUL -> report.publishPassed(test(context), result.countChecks());
                case FAILED -> report.publishFailed(test(context), result.seed().orElse("unknown"));
                case ABORTED ->
                    report.publishSkipped(
                            test(context),
                            result.throwable().map(Throwable::getMessage).orElse("aborted"));
            }
            return result;
        }

        private static RandomTest test(LifecycleContext context) {
            return context.findAnnotation(Reported.class).orElseThrow().value();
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
