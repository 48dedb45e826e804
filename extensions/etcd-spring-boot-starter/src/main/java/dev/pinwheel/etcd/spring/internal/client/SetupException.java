package dev.pinwheel.etcd.spring.internal.client;

import java.io.Serial;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** A problem with a known remedy. Neither its texts nor its cause contain a value from etcd or a password. */
public final class SetupException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String remedy;

    public SetupException(String problem, String remedy) {
        this(problem, remedy, null);
    }

    public SetupException(String problem, String remedy, @Nullable Throwable cause) {
        super(problem + (problem.contains("\n") ? "\n" : " ") + remedy, cause);
        this.problem = problem;
        this.remedy = remedy;
    }

    /** Reports a failed start without a stack trace. */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    static final class Analyzer extends AbstractFailureAnalyzer<SetupException> {
        @Override
        protected FailureAnalysis analyze(Throwable root, SetupException failure) {
            return new FailureAnalysis(failure.problem, failure.remedy, failure);
        }
    }
}
