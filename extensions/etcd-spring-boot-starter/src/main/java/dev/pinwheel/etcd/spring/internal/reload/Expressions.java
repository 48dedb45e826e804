package dev.pinwheel.etcd.spring.internal.reload;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.ConstructorReference;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.TypeReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/**
 * Detects SpEL expressions that reference a bean or class, which validation must not evaluate. They can have side
 * effects such as opening a connection, and beans still have the old configuration during validation.
 */
final class Expressions {
    private Expressions() {}

    /**
     * Returns whether evaluating {@code text} could run application code. Throws on an unresolvable placeholder or a
     * syntax error.
     */
    static boolean runApplicationCode(String text, ConfigurableBeanFactory factory) {
        String resolved = factory.resolveEmbeddedValue(text);
        if (resolved == null || !resolved.contains("#{")) {
            return false;
        }
        Expression whole = new SpelExpressionParser().parseExpression(resolved, ParserContext.TEMPLATE_EXPRESSION);
        return (whole instanceof CompositeStringExpression parts ? Stream.of(parts.getExpressions()) : Stream.of(whole))
                .anyMatch(part -> part instanceof SpelExpression spel && reachesOut(spel.getAST(), factory));
    }

    private static boolean reachesOut(SpelNode node, ConfigurableBeanFactory factory) {
        return node instanceof BeanReference
                || node instanceof TypeReference
                || node instanceof ConstructorReference
                || (node instanceof PropertyOrFieldReference name && factory.containsBean(name.getName()))
                || IntStream.range(0, node.getChildCount()).anyMatch(i -> reachesOut(node.getChild(i), factory));
    }
}
