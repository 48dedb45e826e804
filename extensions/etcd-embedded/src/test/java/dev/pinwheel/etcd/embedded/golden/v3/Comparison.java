package dev.pinwheel.etcd.embedded.golden.v3;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the differences between recorded and actual response messages. */
final class Comparison {
    private static final long CLOCK_TOLERANCE_SECONDS = 10;

    private final Expressions expressions;
    private final List<String> differences = new ArrayList<>();

    Comparison(Expressions expressions) {
        this.expressions = expressions;
    }

    List<String> differences() {
        return differences;
    }

    void add(String difference) {
        differences.add(difference);
    }

    void compare(Object expected, Message got, String path) {
        Map<?, ?> fields = (Map<?, ?>) expected;
        Map<FieldDescriptor, Object> present = got.getAllFields();
        for (Object name : fields.keySet()) {
            if (!present.containsKey(got.getDescriptorForType().findFieldByName((String) name))) {
                add(path + "." + name + " is missing");
            }
        }
        present.forEach((field, value) -> {
            String inner = path + "." + field.getName();
            if (!fields.containsKey(field.getName())) {
                add(inner + " is unexpected: " + value);
            } else if (field.isRepeated()) {
                compareItems(fields.get(field.getName()), field, (List<?>) value, inner);
            } else {
                compareValue(fields.get(field.getName()), field, value, inner);
            }
        });
    }

    private void compareItems(Object expected, FieldDescriptor field, List<?> got, String path) {
        if (special(expected, "$any") != null) {
            return;
        }
        Object unordered = special(expected, "$unordered");
        List<Object> wanted = Expressions.unroll(unordered == null ? expected : unordered);
        if (wanted.size() != got.size()) {
            add(path + ": expected " + wanted.size() + " items, got " + got.size());
            return;
        }
        if (unordered != null) {
            compareInAnyOrder(wanted, field, new ArrayList<>(got), path);
            return;
        }
        for (int i = 0; i < wanted.size(); i++) {
            compareValue(wanted.get(i), field, got.get(i), path + "." + i);
        }
    }

    private void compareInAnyOrder(List<Object> wanted, FieldDescriptor field, List<Object> got, String path) {
        for (Object want : wanted) {
            if (!got.removeIf(candidate -> matches(want, field, candidate))) {
                add(path + ": no " + want + " among " + got);
            }
        }
    }

    private boolean matches(Object want, FieldDescriptor field, Object got) {
        Comparison attempt = new Comparison(expressions);
        attempt.compareValue(want, field, got, "");
        return attempt.differences.isEmpty();
    }

    private void compareValue(Object want, FieldDescriptor field, Object got, String path) {
        if (special(want, "$any") != null) {
            return;
        }
        if (got instanceof Message message) {
            if (field.getName().equals("header") && !(want instanceof Map)) {
                compareHeader(want, message, path);
            } else {
                compare(want, message, path);
            }
            return;
        }
        boolean same = switch (field.getJavaType()) {
            case BYTE_STRING -> expressions.bytes(want).equals(got);
            case STRING -> expressions.bytes(want).toStringUtf8().equals(got);
            case BOOLEAN -> want.equals(got);
            case ENUM -> want.equals(((EnumValueDescriptor) got).getName());
            default -> isExpected(want, ((Number) got).longValue());
        };
        if (!same) {
            add(path + ": expected " + want + ", got " + got);
        }
    }

    private boolean isExpected(Object want, long got) {
        if (special(want, "$left") instanceof Long most) {
            return got > 0 && got <= most && got >= most - CLOCK_TOLERANCE_SECONDS;
        }
        return expressions.number(want) == got;
    }

    /**
     * Checks the response header's cluster ID, member ID, term and revision. Recordings store only the revision, so any
     * nonzero term is accepted.
     */
    private void compareHeader(Object revision, Message header, String path) {
        long expected = expressions.number(revision);
        if (number(header, "cluster_id") != expressions.number("${cluster}")
                || number(header, "member_id") != expressions.number("${member}")
                || number(header, "raft_term") == 0
                || number(header, "revision") != expected) {
            add(path + ": expected revision " + expected + ", got " + header);
        }
    }

    static long number(Message message, String field) {
        return (Long) message.getField(message.getDescriptorForType().findFieldByName(field));
    }

    private static @Nullable Object special(Object tree, String name) {
        return tree instanceof Map<?, ?> object ? object.get(name) : null;
    }
}
