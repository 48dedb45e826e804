package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.testing.Sampled;
import java.util.List;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs the TCK on this transport. */
@ExtendWith(JdkTckTest.SampleOfChapters.class)
@Tag(Sampled.TAG)
@org.junit.jupiter.api.Tag(Sampled.TAG)
class JdkTckTest extends TransportTck {

    @Override
    protected TransportFactory factory() {
        return new JdkTransportFactory();
    }

    /**
     * Shortens the default build by skipping repeated tests, routing and hostname tests, and most of the state matrix.
     */
    static final class SampleOfChapters implements ExecutionCondition {
        private static final List<String> LEFT_OUT =
                List.of("ExecuteOnCaller", "OverHttp2", "Routes", "HostName", "ServerName", "MatrixRest");

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            String id = context.getUniqueId();
            return Sampled.IS_SAMPLE && LEFT_OUT.stream().anyMatch(name -> id.contains(name + "]"))
                    ? ConditionEvaluationResult.disabled("the default run plays a sample")
                    : ConditionEvaluationResult.enabled("part of the sample");
        }
    }
}
