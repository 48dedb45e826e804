package dev.pinwheel.etcd.spring.internal.client;

import java.io.Serial;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** A setup problem with a known fix. Its messages and cause must not contain a password or a value from etcd. */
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

    /** Returns a copy with more sentences after the remedy. */
    public SetupException withAdvice(String advice) {
        return new SetupException(problem, remedy + " " + advice, getCause());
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
