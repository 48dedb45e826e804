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
@ExtendWith(JdkTckTest.SampleOfCrowds.class)
@Tag(Sampled.TAG)
class JdkTckTest extends TransportTck {

    @Override
    protected TransportFactory factory() {
        return new JdkTransportFactory();
    }

    /** Does not repeat the crowds with {@code executeOnCaller} in the default run. CI plays them on JDK 25. */
    static final class SampleOfCrowds implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            String id = context.getUniqueId();
            return Sampled.IS_SAMPLE && id.contains(":ExecuteOnCaller]") && id.contains(":Crowd]")
                    ? ConditionEvaluationResult.disabled("the tag slow is excluded")
                    : ConditionEvaluationResult.enabled("part of the sample");
        }
    }
}
