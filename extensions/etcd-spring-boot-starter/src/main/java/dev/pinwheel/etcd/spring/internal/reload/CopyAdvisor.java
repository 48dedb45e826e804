package dev.pinwheel.etcd.spring.internal.reload;

import java.util.function.UnaryOperator;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindHandler;

/** Adds a handler to Boot's own binder while it binds a copy of a bean. Other bindings are not affected. */
final class CopyAdvisor implements ConfigurationPropertiesBindHandlerAdvisor {
    @SuppressWarnings("ThreadLocalUsage") // There is one advisor per context, and no value outlives a call.
    private final ThreadLocal<UnaryOperator<BindHandler>> next = new ThreadLocal<>();

    void bindWith(UnaryOperator<BindHandler> handler, Runnable binding) {
        next.set(handler);
        try {
            binding.run();
        } finally {
            next.remove();
        }
    }

    @Override
    public BindHandler apply(BindHandler parent) {
        UnaryOperator<BindHandler> handler = next.get();
        next.remove(); // A setter may cause another bean to be created and bound.
        return handler == null ? parent : handler.apply(parent);
    }
}
