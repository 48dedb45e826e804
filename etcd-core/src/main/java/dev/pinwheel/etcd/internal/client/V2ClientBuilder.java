package dev.pinwheel.etcd.internal.client;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.internal.curl.CurlTransport;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Secret;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RedirectPolicy;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Collects the options of a client for the v2 API. */
final class V2ClientBuilder extends SharedClientBuilder<EtcdV2Client.Builder, EtcdV2Client>
        implements EtcdV2Client.Builder {
    private RedirectPolicy redirectPolicy = RedirectPolicy.always();
    private CallKind unconditionalSets = CallKind.WRITE;
    private UnaryOperator<Transport> curl = UnaryOperator.identity();

    V2ClientBuilder(ClientRuntime runtime) {
        super(runtime);
    }

    @Override
    EtcdV2Client.Builder self() {
        return this;
    }

    @Override
    public EtcdV2Client.Builder credentials(Credentials who) {
        return super.credentials(withoutColon(who));
    }

    @Override
    public EtcdV2Client.Builder credentialsFrom(Supplier<Credentials> supplier) {
        return secretFrom(supplier, who -> new Secret.Password(withoutColon(who)));
    }

    private static Credentials withoutColon(Credentials who) {
        int colon = who.userName().indexOf(':');
        if (colon >= 0) {
            // Mask everything after the colon, because it may be the password.
            throw new IllegalArgumentException("userName must not contain a colon: \""
                    + ServerText.printable(who.userName().substring(0, colon))
                    + ":***\". Basic authentication does not allow it. Pass the password separately");
        }
        return who;
    }

    @Override
    public EtcdV2Client.Builder redirectPolicy(RedirectPolicy policy) {
        redirectPolicy = requireNonNull(policy, "policy");
        return this;
    }

    @Override
    public EtcdV2Client.Builder repeatUnconditionalSets() {
        unconditionalSets = CallKind.RETRY_SAFE_WRITE;
        return this;
    }

    @Override
    public EtcdV2Client.Builder curlListener(Consumer<String> listener) {
        requireNonNull(listener, "listener");
        curl = made -> new CurlTransport(made, listener);
        return this;
    }

    @Override
    public EtcdV2Client build() {
        ClientConfig config = config(UnaryOperator.identity());
        V2Parts parts = V2Parts.create(config, curl.apply(config.newTransport()), redirectPolicy, unconditionalSets);
        return new V2Client(parts, deadline().map(parts.calls()::within).orElse(parts.calls()), parts::close);
    }
}
