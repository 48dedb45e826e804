package dev.pinwheel.etcd.spring.internal.reload;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The order of the keys in each {@code Map} of a {@code @ConfigurationProperties} bean, at any depth. It follows
 * property names through the bean's declared types, because binding a copy would run the application's setters.
 */
final class MapOrder {
    private final Map<ConfigurationPropertyName, Set<List<String>>> keysByMap = new HashMap<>();

    /** Takes the names of all properties, in the order in which Boot's binder finds them. */
    MapOrder(ConfigurationPropertiesBean bean, Stream<ConfigurationPropertyName> names) {
        ConfigurationPropertyName prefix = BeanProperty.of(bean).name();
        ResolvableType declared = bean.asBindTarget().getType();
        // A @Bean method may declare only an interface, but its generics are not available from the instance.
        ResolvableType type = declared.hasGenerics()
                ? declared
                : ResolvableType.forClass(ClassUtils.getUserClass(requireNonNull(bean.getInstance())));
        names.filter(prefix::isAncestorOf).forEach(name -> add(name, prefix.getNumberOfElements(), type));
    }

    /** Returns the names of the maps whose keys are in a different order in {@code other}. */
    Stream<String> differences(MapOrder other) {
        return keysByMap.keySet().stream()
                .filter(map -> !keysOf(map).equals(other.keysOf(map)))
                .map(ConfigurationPropertyName::toString);
    }

    private List<List<String>> keysOf(ConfigurationPropertyName map) {
        return List.copyOf(keysByMap.getOrDefault(map, Set.of()));
    }

    private void add(ConfigurationPropertyName name, int start, ResolvableType root) {
        ResolvableType type = root;
        for (int i = start; i < name.getNumberOfElements(); i++) {
            if (Map.class.isAssignableFrom(type.toClass())) {
                type = type.asMap().getGeneric(1);
                List<String> key = IntStream.range(i, keyEnd(name, i, type))
                        .mapToObj(index -> name.getElement(index, Form.ORIGINAL))
                        .toList();
                keysByMap
                        .computeIfAbsent(name.chop(i), _ -> new LinkedHashSet<>())
                        .add(key);
                i += key.size() - 1;
            } else if (Collection.class.isAssignableFrom(type.toClass())) {
                type = type.asCollection().getGeneric(0);
            } else if (type.isArray()) {
                type = type.getComponentType();
            } else {
                type = propertyType(type, name.getElement(i, Form.UNIFORM));
            }
        }
    }

    /**
     * Returns the exclusive end index of the map key at {@code start}. A key may contain dots if the map's values are
     * scalars or lists. Otherwise it is a single name element.
     */
    private static int keyEnd(ConfigurationPropertyName name, int start, ResolvableType valueType) {
        Class<?> value = valueType.toClass();
        int length = name.getNumberOfElements();
        if (value.isArray() || Collection.class.isAssignableFrom(value)) {
            return IntStream.range(start + 1, length)
                    .filter(name::isNumericIndex)
                    .findFirst()
                    .orElse(length);
        }
        return value == Object.class || BeanUtils.isSimpleValueType(value) ? length : start + 1;
    }

    /** Looks for a getter or setter, and then for a field, which records and other constructor-bound types have. */
    private static ResolvableType propertyType(ResolvableType owner, String property) {
        List<Type> types = new ArrayList<>();
        ReflectionUtils.doWithMethods(
                owner.toClass(),
                method -> types.add(
                        method.getParameterCount() == 0
                                ? method.getGenericReturnType()
                                : method.getGenericParameterTypes()[0]),
                method -> BeanProperty.isAccessor(method)
                        && (matches(method, "get" + property) || matches(method, "set" + property)));
        ReflectionUtils.doWithFields(
                owner.toClass(), field -> types.add(field.getGenericType()), field -> matches(field, property));
        return types.isEmpty()
                ? ResolvableType.NONE
                : ResolvableType.forType(GenericTypeResolver.resolveType(types.get(0), owner.toClass()), owner);
    }

    private static boolean matches(Member member, String uniformName) {
        return member.getName().replace("_", "").equalsIgnoreCase(uniformName);
    }
}
