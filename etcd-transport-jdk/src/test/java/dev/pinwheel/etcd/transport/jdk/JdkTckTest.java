package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.testing.Sampled;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs the certification suite for rules T. */
@ExtendWith(JdkTckTest.EachChapterOnce.class)
@Tag(Sampled.TAG)
@org.junit.jupiter.api.Tag(Sampled.TAG)
class JdkTckTest extends TransportTck {

    @Override
    protected TransportFactory factory() {
        return new JdkTransportFactory();
    }

    /** Leaves the repetitions of the chapters out of the default run. */
    static final class EachChapterOnce implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            String id = context.getUniqueId();
            return Sampled.IS_SAMPLE && (id.contains(":ExecuteOnCaller]") || id.contains(":OverHttp2]"))
                    ? ConditionEvaluationResult.disabled("the default run plays a sample")
                    : ConditionEvaluationResult.enabled("part of the sample");
        }
    }
}
