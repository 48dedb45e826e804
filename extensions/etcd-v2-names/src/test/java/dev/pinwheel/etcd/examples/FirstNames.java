package dev.pinwheel.etcd.examples;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ContextException;
import dev.pinwheel.etcd.EtcdClient;
import dev.pinwheel.etcd.RawRequest;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.embedded.server.ServerTls;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.keys.ErrorCode;
import dev.pinwheel.etcd.spi.TlsConfig;
import java.net.URI;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/** A program written for the earliest releases. It uses API names that have since been replaced. */
@SuppressWarnings({"deprecation", "JavaUtilDate"})
public final class FirstNames implements ClientListener {
    private final CompletableFuture<URI> suspected = new CompletableFuture<>();
    private final CompletableFuture<URI> trusted = new CompletableFuture<>();

    private FirstNames() {}

    @Override
    public void endpointSuspected(URI endpoint, String reason) {
        suspected.complete(endpoint);
    }

    @Override
    public void endpointTrusted(URI endpoint) {
        trusted.complete(endpoint);
    }

    public static void main(String... none) throws Exception {
        useValues();
        useCertificates();
        new FirstNames().useClient();
    }

    private static void useValues() {
        System.out.println(
                "permissions: " + PermissionType.READ.includesRead() + " " + PermissionType.READ.includesWrite());
        System.out.println("code: " + ErrorCode.ofNumber(100).number());
        RawRequest request = RawRequest.of("PUT", "/a").withBody("text/plain", new byte[3]);
        System.out.println("bytes: " + request.body().orElseThrow().bytes().length);
    }

    private static void useCertificates() {
        CertificateAuthority authority = CertificateAuthority.create();
        ServerTls tls = authority.serverTls();
        try (EmbeddedEtcd one = EmbeddedEtcd.builder().tls(tls).start();
                EmbeddedEtcd other =
                        EmbeddedEtcd.builder().tls(authority.mutualTls()).start()) {
            SSLContext context = authority.clientContext(authority.issue(CertificateSpec.client("me")));
            for (EmbeddedEtcd cluster : List.of(one, other)) {
                try (EtcdClient etcd = EtcdClient.builder()
                        .tls(new TlsConfig(context, authority.trustManager(), true))
                        .endpoints(cluster.endpoints())
                        .build()) {
                    System.out.println(etcd.endpoints().get(0).getScheme() + " has written "
                            + etcd.keys().set("/a", "1").node().key());
                }
            }
        }
        Date start = authority
                .issue(CertificateSpec.server().notYetValid())
                .certificate()
                .getNotBefore();
        System.out.println("valid later: " + start.after(new Date()));
    }

    private void useClient() throws Exception {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
                EtcdClient etcd = EtcdClient.builder()
                        .endpoints(cluster.endpoints())
                        .transportOptions(options -> options.http2(true))
                        .listener(this)
                        .build()) {
            etcd.keys().set("/a", "1");
            etcd.keys().get("/");
            System.out.println("puts: "
                    + cluster.journal()
                            .applied(Requests.path("/v2/keys/a").withMethod("PUT"))
                            .size());

            URI first = etcd.endpoints().get(0);
            cluster.member(first).pause();
            etcd.keys().get("/");
            suspected.get(1, TimeUnit.MINUTES);
            cluster.member(first).resume();
            cluster.members().stream()
                    .filter(member -> !member.uri().equals(first))
                    .forEach(member -> member.kill());
            etcd.keys().get("/");
            System.out.println("trusted again: " + cluster.endpoints().contains(trusted.get(1, TimeUnit.MINUTES)));

            cluster.member(first).pause();
            try {
                etcd.withDeadline(Duration.ofMillis(20)).keys().get("/a");
            } catch (ContextException late) {
                System.out.println("caught: " + late.getClass().getSimpleName());
            }
        }
    }
}
