package dev.pinwheel.etcd.embedded.golden.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Resolves the expressions in a scenario: captured values, revisions relative to the start, and repetitions. */
final class Expressions {
    private static final Pattern NAME = Pattern.compile("\\$\\{(\\w+)(:x)?}");

    private final Map<String, String> names = new HashMap<>();
    private final long firstRevision;

    Expressions(long firstRevision) {
        this.firstRevision = firstRevision;
    }

    void capture(String name, Object value) {
        names.put(name, value instanceof ByteString bytes ? bytes.toStringUtf8() : value.toString());
    }

    DynamicMessage message(Object tree, Descriptor type) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        ((Map<?, ?>) tree).forEach((name, value) -> {
            FieldDescriptor field = Objects.requireNonNull(type.findFieldByName((String) name), name.toString());
            if (field.isRepeated()) {
                unroll(value).forEach(item -> message.addRepeatedField(field, value(item, field)));
            } else {
                message.setField(field, value(value, field));
            }
        });
        return message.build();
    }

    long number(Object value) {
        if (value instanceof Long number) {
            return number;
        }
        String text = bytes(value).toStringUtf8();
        if (text.startsWith("+")) {
            return firstRevision + Long.parseLong(text.substring(1));
        }
        return text.startsWith("-") ? Long.parseLong(text) : Long.parseUnsignedLong(text);
    }

    ByteString bytes(Object value) {
        if (value instanceof Map<?, ?> special) {
            if (special.get("$hex") instanceof String hex) {
                return ByteString.copyFrom(HexFormat.of().parseHex(hex));
            }
            List<?> repeat = (List<?>) special.get("$repeat");
            return ByteString.copyFromUtf8(((String) repeat.get(0)).repeat(((Long) repeat.get(1)).intValue()));
        }
        return ByteString.copyFrom(
                NAME.matcher(value.toString()).replaceAll(this::resolve).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the list's items, expanding each {@code $repeat} entry into the given number of copies. */
    static List<Object> unroll(Object list) {
        List<Object> items = new ArrayList<>();
        for (Object item : (List<?>) list) {
            if (item instanceof Map<?, ?> special && special.get("$repeat") instanceof List<?> repeat) {
                for (long turn = 1; turn <= (Long) repeat.get(1); turn++) {
                    items.add(withTurn(repeat.get(0), turn));
                }
            } else {
                items.add(item);
            }
        }
        return items;
    }

    /** Replaces every {@code ${i}} in a JSON tree with the iteration number. */
    static Object withTurn(Object tree, long turn) {
        if (tree instanceof Map<?, ?> object) {
            Map<Object, Object> replaced = new LinkedHashMap<>();
            object.forEach((name, value) -> replaced.put(name, withTurn(value, turn)));
            return replaced;
        }
        if (tree instanceof List<?> list) {
            return list.stream().map(item -> withTurn(item, turn)).toList();
        }
        return tree instanceof String text ? text.replace("${i}", Long.toString(turn)) : tree;
    }

    private Object value(Object tree, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> message(tree, field.getMessageType());
            case BYTE_STRING -> bytes(tree);
            case STRING -> bytes(tree).toStringUtf8();
            case BOOLEAN -> tree;
            case ENUM ->
                tree instanceof String name
                        ? field.getEnumType().findValueByName(name)
                        : field.getEnumType().findValueByNumberCreatingIfUnknown(((Long) tree).intValue());
            case LONG -> number(tree);
            default -> (int) number(tree);
        };
    }

    private String resolve(MatchResult match) {
        String value = Objects.requireNonNull(names.get(match.group(1)), match.group(1));
        boolean isHex = match.group(2) != null;
        return Matcher.quoteReplacement(isHex ? Long.toHexString(Long.parseLong(value)) : value);
    }
}
