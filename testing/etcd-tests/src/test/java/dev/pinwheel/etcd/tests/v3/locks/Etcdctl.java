package dev.pinwheel.etcd.tests.v3.locks;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code etcdctl} against a test cluster. */
final class Etcdctl {
    private Etcdctl() {}

    static Process start(RealEtcdCommand etcd, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Programs.require("etcdctl", V3Clients.VERSION),
                "--dial-timeout=30s",
                "--command-timeout=30s",
                "--keepalive-timeout=30s",
                "--endpoints=" + etcd.endpoints().get(0)));
        command.addAll(List.of(arguments));
        return Programs.withoutEtcdVariables(new ProcessBuilder(command))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Revokes all leases, because etcdctl does not clean up after itself. */
    static void revokeLeases(EtcdClient client) {
        for (long id : client.leases().list()) {
            try {
                client.leases().revoke(id);
            } catch (RefusedException gone) {
                // The lease's owner revoked it first.
            }
        }
    }
}
