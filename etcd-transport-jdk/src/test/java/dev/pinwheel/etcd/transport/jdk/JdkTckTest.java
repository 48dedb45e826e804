package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import java.util.List;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs the certification suite for rules T. */
@ExtendWith(JdkTckTest.SampleOfCrowds.class)
class JdkTckTest extends TransportTck {

    @Override
    protected TransportFactory factory() {
        return new JdkTransportFactory();
    }

    /** Does not repeat the crowds with {@code executeOnCaller} if the tag {@code slow} is excluded. */
    static final class SampleOfCrowds implements ExecutionCondition {
        private static final boolean IS_SAMPLE =
                List.of(System.getProperty("excludedGroups", "").split(",", -1)).contains("slow");

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            String id = context.getUniqueId();
            return IS_SAMPLE && id.contains(":ExecuteOnCaller]") && id.contains(":Crowd]")
                    ? ConditionEvaluationResult.disabled("the tag slow is excluded")
                    : ConditionEvaluationResult.enabled("part of the sample");
        }
    }
}
