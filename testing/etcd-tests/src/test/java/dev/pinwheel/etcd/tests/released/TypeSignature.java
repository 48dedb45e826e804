package dev.pinwheel.etcd.tests.released;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.VirtualThreadPolicy;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes what the source or the class file of a program can depend on in a public type.
 *
 * <p>Each fact has restrictions: "abstract", "final" and "sealed". A program can break if a fact disappears, or if it
 * gets another restriction.
 */
final class TypeSignature {
    private static final String ROOT = "dev.pinwheel.etcd.";
    private static final Set<String> OF_OBJECT = Set.of("equals", "hashCode", "toString");

    /** Transports declare a set of these, and nothing has to handle them all. */
    private static final Set<Class<?>> GROWING_ENUMS = Set.of(Capability.class, VirtualThreadPolicy.class);

    private final Class<?> type;
    private final Map<String, String> facts = new TreeMap<>();

    private TypeSignature(Class<?> type) {
        this.type = type;
    }

    /** Returns the facts with their restrictions. They include the members that the type inherits. */
    static Map<String, String> of(Class<?> type) {
        TypeSignature signature = new TypeSignature(type);
        signature.describeType();
        signature.describeMembers();
        return signature.facts;
    }

    /** Returns whether programs can use this type or member. */
    static boolean isAccessible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private void describeType() {
        boolean isClass = !type.isInterface() && !type.isEnum() && !type.isRecord();
        String restrictions = isClass ? restrictions(type.getModifiers()) + (type.isSealed() ? " sealed" : "") : "";
        facts.put(kind() + typeParameters(type), restrictions);
        if (type.isMemberClass()) {
            facts.put(Modifier.isStatic(type.getModifiers()) ? "static" : "inner", "");
        }
        if (type.isSealed()) {
            // Without a permits clause, the order depends on the order in which javac reads the files.
            Stream<String> subtypes = cases(type).map(Class::getName).distinct();
            facts.put("permits " + list(subtypes.sorted()), "");
        }
        if (type.isEnum()) {
            describeConstants();
        }
        if (type.isRecord()) {
            facts.put(
                    "components "
                            + list(Stream.of(type.getRecordComponents())
                                    .map(part -> part.getAnnotatedType() + " " + part.getName())),
                    "");
        }
        supertypes(type)
                .filter(supertype -> isAccessible(erase(supertype).getModifiers()))
                .forEach(supertype -> facts.put("is a " + supertype, ""));
    }

    /** A new constant breaks an exhaustive switch, so all are one fact, unless the enum is meant to grow. */
    private void describeConstants() {
        Stream<String> constants = Stream.of(type.getEnumConstants()).map(each -> ((Enum<?>) each).name());
        if (GROWING_ENUMS.contains(type)) {
            constants.forEach(constant -> facts.put("constant " + constant, ""));
        } else {
            facts.put("constants " + list(constants), "");
        }
    }

    /** Returns the types that make a switch exhaustive. A sealed, abstract type between them adds no case. */
    private static Stream<Class<?>> cases(Class<?> sealed) {
        return Stream.of(sealed.getPermittedSubclasses())
                .flatMap(each ->
                        each.isSealed() && Modifier.isAbstract(each.getModifiers()) ? cases(each) : Stream.of(each));
    }

    private String kind() {
        if (type.isAnnotation()) {
            return "annotation";
        }
        return type.isInterface() ? "interface" : type.isEnum() ? "enum" : type.isRecord() ? "record" : "class";
    }

    private static Stream<AnnotatedType> supertypes(Class<?> type) {
        Class<?> superclass = type.getSuperclass();
        Stream<AnnotatedType> parents = Stream.concat(
                superclass == null || superclass == Object.class
                        ? Stream.empty()
                        : Stream.of(type.getAnnotatedSuperclass()),
                Stream.of(type.getAnnotatedInterfaces()));
        return parents.flatMap(parent -> Stream.concat(Stream.of(parent), supertypes(erase(parent))));
    }

    private static Class<?> erase(AnnotatedType type) {
        return (Class<?>) (type.getType() instanceof ParameterizedType generic ? generic.getRawType() : type.getType());
    }

    private void describeMembers() {
        Stream.of(type.getDeclaredConstructors())
                .filter(TypeSignature::isPartOfApi)
                .forEach(constructor -> facts.put("new" + parameters(constructor), ""));
        // A method that a subclass overrides is described first as it is there.
        Stream.of(type.getMethods()).filter(TypeSignature::isPartOfApi).forEach(this::describe);
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            Stream.of(each.getDeclaredMethods())
                    .filter(TypeSignature::isPartOfApi)
                    .forEach(this::describe);
            Stream.of(each.getDeclaredFields())
                    .filter(TypeSignature::isPartOfApi)
                    .forEach(this::describe);
        }
        Stream.of(type.getFields()).filter(TypeSignature::isPartOfApi).forEach(this::describe);
    }

    /** Leaves out what the JDK has implemented, and the methods that every object has. */
    private static boolean isPartOfApi(Member member) {
        boolean isOurs = member.getDeclaringClass().getName().startsWith(ROOT);
        return isAccessible(member.getModifiers())
                && !member.isSynthetic()
                && !OF_OBJECT.contains(member.getName())
                && (isOurs || Modifier.isAbstract(member.getModifiers()));
    }

    private void describe(Method method) {
        boolean hasDefault = method.getDefaultValue() != null;
        facts.putIfAbsent(
                prefix(method) + (typeParameters(method) + " ").stripLeading() + method.getAnnotatedReturnType() + " "
                        + method.getName() + parameters(method),
                hasDefault ? "" : restrictions(method.getModifiers()));
    }

    private void describe(Field field) {
        if (!field.isEnumConstant()) {
            facts.putIfAbsent(
                    prefix(field) + field.getAnnotatedType() + " " + field.getName() + constantValue(field), "");
        }
    }

    /** The compiler copies the values of such constants into programs. */
    private static String constantValue(Field field) {
        boolean isCopied = field.getType().isPrimitive() || field.getType() == String.class;
        if (!isCopied || !Modifier.isStatic(field.getModifiers()) || !Modifier.isFinal(field.getModifiers())) {
            return "";
        }
        try {
            return " = " + field.get(null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String prefix(Member member) {
        return (Modifier.isProtected(member.getModifiers()) ? "protected " : "")
                + (Modifier.isStatic(member.getModifiers()) ? "static " : "");
    }

    private static String restrictions(int modifiers) {
        return Modifier.toString(modifiers & (Modifier.ABSTRACT | Modifier.FINAL));
    }

    private static String parameters(Executable executable) {
        String parameters = list(Stream.of(executable.getAnnotatedParameterTypes()));
        String exceptions = list(Stream.of(executable.getExceptionTypes())
                .filter(each -> !RuntimeException.class.isAssignableFrom(each))
                .map(Class::getName));
        return "(" + parameters + ")"
                + (executable.isVarArgs() ? " varargs" : "")
                + (exceptions.isEmpty() ? "" : " throws " + exceptions);
    }

    private static String typeParameters(GenericDeclaration declaration) {
        String parameters = list(Stream.of(declaration.getTypeParameters())
                .map(each -> each + " extends " + list(Arrays.stream(each.getAnnotatedBounds()))));
        return parameters.isEmpty() ? "" : "<" + parameters + ">";
    }

    private static String list(Stream<?> parts) {
        return parts.map(Object::toString).collect(Collectors.joining(", "));
    }
}
