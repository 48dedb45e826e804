package dev.pinwheel.etcd.internal.v3.wire;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Loads etcd's message types into protobuf-java, which serves as the reference for our own codec. */
final class Reference {
    private static final Map<String, Descriptor> TYPES = types();

    private Reference() {}

    static Descriptor type(String name) {
        return Optional.ofNullable(TYPES.get(name)).orElseThrow(() -> new IllegalArgumentException(name));
    }

    /** Checks a request's gRPC length prefix, and parses the message that follows it. */
    static DynamicMessage request(String type, byte[] bytes) throws InvalidProtocolBufferException {
        int length = bytes.length - GrpcMessageReader.PREFIX_LENGTH;
        byte[] prefix = {0, (byte) (length >>> 24), (byte) (length >>> 16), (byte) (length >>> 8), (byte) length};
        if (!Arrays.equals(prefix, Arrays.copyOf(bytes, prefix.length))) {
            throw new AssertionError("the prefix is wrong for a message of " + length + " bytes");
        }
        return DynamicMessage.parseFrom(type(type), Arrays.copyOfRange(bytes, prefix.length, bytes.length));
    }

    private static Map<String, Descriptor> types() {
        try (InputStream file = Files.newInputStream(Project.PROTOSET)) {
            FileDescriptorSet set = FileDescriptorSet.parseFrom(file);
            Map<String, FileDescriptor> files = new HashMap<>();
            for (FileDescriptorProto proto : set.getFileList()) { // The set lists each file after its imports.
                FileDescriptor[] imports =
                        proto.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
                files.put(proto.getName(), FileDescriptor.buildFrom(proto, imports));
            }
            Map<String, Descriptor> types = new HashMap<>();
            files.values().stream()
                    .filter(loaded -> loaded.getPackage().equals("etcdserverpb"))
                    .flatMap(loaded -> loaded.getMessageTypes().stream())
                    .forEach(type -> types.put(type.getName(), type));
            return types;
        } catch (IOException | DescriptorValidationException e) {
            throw new AssertionError(e);
        }
    }
}
