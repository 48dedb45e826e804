package dev.pinwheel.etcd.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.lease.Lease;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

/**
 * Tests that passing null throws an exception that names the parameter, even if the method delegates to another (E8).
 */
@NullUnmarked
class NullArgumentsTest {
    private static final List<Object> VALUES = List.of(
            "text",
            Bytes.utf8("bytes"),
            Duration.ofSeconds(1),
            KeyRange.key("a"),
            KeyValue.of("a", "1"),
            Get.SortKey.KEY,
            Get.SortOrder.ASCENDING,
            Get.key("a"),
            Put.of("a", "1"),
            Delete.key("a"),
            Txn.when(),
            Condition.exists("a"),
            Condition.version("a"),
            Condition.value("a"));
    private static final Map<Class<?>, Object> PRIMITIVES = Map.of(long.class, 1L, int.class, 1);

    @Test
    void everyRequest_namesTheArgumentThatIsNull() throws IllegalAccessException {
        List<String> unnamed = new ArrayList<>();
        int checked = 0;
        for (Object target : VALUES) {
            for (Method method : target.getClass().getDeclaredMethods()) {
                boolean isOfTheRequests =
                        target.getClass().getPackage().equals(Kv.class.getPackage()) && !(target instanceof Enum);
                if (isOfTheRequests
                        && Modifier.isPublic(method.getModifiers())
                        && !method.getName().equals("equals")) {
                    for (int i = 0; i < method.getParameterCount(); i++) {
                        if (!method.getParameterTypes()[i].isPrimitive() && !method.isVarArgs()) {
                            checked++;
                            messageFor(target, method, i)
                                    .filter(Predicate.not(method.getParameters()[i].getName()::equals))
                                    .ifPresent(message -> unnamed.add(method + ": " + message));
                        }
                    }
                }
            }
        }
        assertThat(unnamed).isEmpty();
        assertThat(checked).isGreaterThan(50);
    }

    /** Calls the method with null as the argument at {@code index}, and returns the exception's message. */
    private static Optional<String> messageFor(Object target, Method method, int index) throws IllegalAccessException {
        Object[] arguments = Arrays.stream(method.getParameters())
                .map(NullArgumentsTest::value)
                .toArray();
        arguments[index] = null;
        try {
            method.invoke(target, arguments);
            return Optional.of("accepts null");
        } catch (InvocationTargetException thrown) {
            return Optional.of(String.valueOf(thrown.getCause().getMessage()));
        }
    }

    private static Object value(Parameter parameter) {
        Class<?> type = parameter.getType();
        return type.equals(Lease.class)
                ? null
                : VALUES.stream().filter(type::isInstance).findFirst().orElseGet(() -> PRIMITIVES.get(type));
    }
}
