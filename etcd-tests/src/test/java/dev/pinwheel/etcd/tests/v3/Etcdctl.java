package dev.pinwheel.etcd.tests.v3;

import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Starts etcd's own command. */
final class Etcdctl {
    private Etcdctl() {}

    static Process start(RealEtcdCommand etcd, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Programs.require("etcdctl", V3Clients.VERSION),
                "--endpoints=" + etcd.endpoints().get(0)));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
