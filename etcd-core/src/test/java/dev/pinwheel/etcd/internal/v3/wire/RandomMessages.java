package dev.pinwheel.etcd.internal.v3.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.UnknownFieldSet;
import java.util.Random;

/** Generates valid etcd responses with random content. */
final class RandomMessages {
    private static final int FIRST_UNKNOWN_FIELD = 100;

    private RandomMessages() {}

    static DynamicMessage.Builder of(String type, Random random) {
        return of(Reference.type(type), random);
    }

    private static DynamicMessage.Builder of(Descriptor type, Random random) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (field.getName().equals("responses")) {
                continue; // Skip transaction results, which must match the request and could nest endlessly.
            }
            if (field.isRepeated()) {
                for (int i = random.nextInt(4); i > 0; i--) {
                    message.addRepeatedField(field, value(field, random));
                }
            } else if (isRequired(field) || random.nextInt(3) > 0) {
                message.setField(field, value(field, random));
            }
        }
        return message.setUnknownFields(unknownFields(random));
    }

    /** Returns whether etcd always sets this field. */
    private static boolean isRequired(FieldDescriptor field) {
        return switch (field.getFullName()) {
            case "mvccpb.KeyValue.key",
                    "mvccpb.KeyValue.mod_revision",
                    "mvccpb.Event.kv",
                    "etcdserverpb.LeaseGrantResponse.TTL",
                    "etcdserverpb.AuthenticateResponse.token" -> true;
            default -> field.getName().equals("header");
        };
    }

    private static Object value(FieldDescriptor field, Random random) {
        return switch (field.getJavaType()) {
            case BOOLEAN -> random.nextBoolean();
            case BYTE_STRING -> ByteString.copyFrom(bytes(random));
            case STRING -> (field.getName().endsWith("URLs") ? "http://é:" : "text é 🙂 ") + random.nextInt(1000);
            case MESSAGE -> of(field.getMessageType(), random).build();
            case ENUM ->
                field.getEnumType()
                        .getValues()
                        .get(random.nextInt(field.getEnumType().getValues().size()));
            case INT -> random.nextInt();
            case LONG -> number(field, random);
            default -> throw new AssertionError(field);
        };
    }

    private static long number(FieldDescriptor field, Random random) {
        long number = number(random);
        if (isRequired(field)) {
            return Math.max(1, number & Long.MAX_VALUE);
        }
        return field.getName().equals("revision") ? number & Long.MAX_VALUE : number;
    }

    static long number(Random random) {
        return random.nextLong() >> random.nextInt(Long.SIZE);
    }

    static byte[] bytes(Random random) {
        byte[] bytes = new byte[1 + random.nextInt(random.nextInt(10) == 0 ? 300 : 10)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static UnknownFieldSet unknownFields(Random random) {
        UnknownFieldSet.Builder unknown = UnknownFieldSet.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
            switch (random.nextInt(4)) {
                case 0 -> field.addVarint(number(random));
                case 1 -> field.addFixed32(random.nextInt());
                case 2 -> field.addFixed64(random.nextLong());
                default -> field.addLengthDelimited(ByteString.copyFrom(bytes(random)));
            }
            unknown.mergeField(FIRST_UNKNOWN_FIELD + random.nextInt(1_000_000), field.build());
        }
        return unknown.build();
    }
}
