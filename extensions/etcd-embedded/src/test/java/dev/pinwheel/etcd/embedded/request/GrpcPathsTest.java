package dev.pinwheel.etcd.embedded.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GrpcPathsTest {
    @Test
    void path_everyMethodInEtcdsDescriptors_isAccepted() throws IOException {
        byte[] descriptors = Files.readAllBytes(Project.file("testing/etcd-test-support/protoset/etcd-v3.protoset"));
        List<String> paths = FileDescriptorSet.parseFrom(descriptors).getFileList().stream()
                .flatMap(file -> file.getServiceList().stream()
                        .flatMap(service -> service.getMethodList().stream()
                                .map(method ->
                                        "/" + file.getPackage() + "." + service.getName() + "/" + method.getName())))
                .toList();

        assertThat(paths)
                .contains("/etcdserverpb.KV/Put")
                .allSatisfy(path -> assertThat(Requests.path(path)).hasToString("path " + path));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/etcdserverpb.KV/Get", "/etcdserverpb.Kv/Put", "/etcdserverpb.Kv", "/etcd.KV/Put", "/KV/Put"})
    void unknownGrpcPath_isRejected(String path) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Requests.path(path))
                .withMessageContaining(path);
        assertThatIllegalArgumentException().isThrownBy(() -> Requests.pathBelow(path));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/etcdserverpb.KV", "/etcdserverpb.KV/"})
    void wholeService_isAcceptedOnlyAsAParent(String path) {
        assertThat(Requests.pathBelow(path)).hasToString("path from " + path);
        assertThatIllegalArgumentException().isThrownBy(() -> Requests.path(path));
    }
}
