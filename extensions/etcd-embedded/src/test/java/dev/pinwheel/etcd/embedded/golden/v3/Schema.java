package dev.pinwheel.etcd.embedded.golden.v3;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Looks up v3 gRPC methods by short name, such as {@code KV/Put}. */
record Schema(Map<String, MethodDescriptor> methods) {

    static Schema read() throws IOException, DescriptorValidationException {
        Map<String, FileDescriptor> files = new HashMap<>();
        Map<String, MethodDescriptor> methods = new HashMap<>();
        try (InputStream in = Files.newInputStream(Project.PROTOSET)) {
            for (FileDescriptorProto file : FileDescriptorSet.parseFrom(in).getFileList()) {
                FileDescriptor[] dependencies =
                        file.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
                FileDescriptor built = FileDescriptor.buildFrom(file, dependencies);
                files.put(file.getName(), built);
                built.getServices()
                        .forEach(service -> service.getMethods()
                                .forEach(method -> methods.put(service.getName() + "/" + method.getName(), method)));
            }
        }
        return new Schema(methods);
    }

    MethodDescriptor method(String name) {
        return Objects.requireNonNull(methods.get(name), name);
    }
}
