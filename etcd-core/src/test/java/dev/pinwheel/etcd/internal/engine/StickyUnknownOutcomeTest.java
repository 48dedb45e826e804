package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silenceWhileConnecting;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.protocol.CallFailure;
import dev.pinwheel.etcd.internal.protocol.CallResult;
import dev.pinwheel.etcd.internal.protocol.InternalFailure;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.protocol.NoCredentials;
import dev.pinwheel.etcd.internal.protocol.RefusedLogin;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that once any attempt may have applied a write, the call reports {@code UNKNOWN} no matter how the later
 * attempts fail (F3.3).
 */
class StickyUnknownOutcomeTest {
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final Reaction NOT_ETCD = text(404, "text/plain", "404 page not found\n");

    private final ScriptedEtcd cluster = new ScriptedEtcd();
    private final Queue<Reaction> earlier = new ArrayDeque<>();
    private boolean hasCredentials = true;

    enum Api {
        V2,
        V3
    }

    /** How the final attempts fail, along with the result type that this failure would normally produce. */
    enum Ending {
        REFUSED(Response.class),
        TOKEN_REFUSED(Response.class),
        NO_API(InvalidResponse.class),
        NOT_HTTP(InvalidResponse.class),
        UNREACHABLE(CallFailure.class),
        DEADLINE(CallFailure.class),
        CLOSED(CallFailure.class),
        LOGIN_UNREACHABLE(CallFailure.class),
        LOGIN_INVALID(InvalidResponse.class),
        LOGIN_REFUSED(RefusedLogin.class),
        SUPPLIER_FAILS(NoCredentials.class),
        CLIENT_THROWS(InternalFailure.class);

        final Class<? extends CallResult> result;

        Ending(Class<? extends CallResult> result) {
            this.result = result;
        }
    }

    /** How the first attempts fail. In each sequence, one attempt may have applied the write. */
    enum Doubt {
        FIRST_IS_LOST,
        FIRST_IS_LOST_SECOND_UNSENT,
        FIRST_UNSENT_SECOND_IS_LOST,
        SERVER_FAILS,
        EARLIER_ROUND;

        List<Reaction> attempts() {
            Reaction refusedStream = new Reaction.Fail(Kind.UNPROCESSED, true);
            return switch (this) {
                case FIRST_IS_LOST -> List.of(reset());
                case FIRST_IS_LOST_SECOND_UNSENT -> List.of(reset(), refuse());
                case FIRST_UNSENT_SECOND_IS_LOST -> List.of(refuse(), reset());
                case SERVER_FAILS -> List.of(text(504, "text/plain", "timeout"));
                case EARLIER_ROUND -> List.of(reset(), refusedStream, refusedStream);
            };
        }
    }

    @Test
    void endings_coverEachKindOfResult() {
        assertThat(Stream.of(Ending.values()).<Class<?>>map(ending -> ending.result))
                .hasSameElementsAs(List.of(CallResult.class.getPermittedSubclasses()));
    }

    static List<Arguments> cases() {
        List<Arguments> all = new ArrayList<>();
        for (Api api : Api.values()) {
            for (Doubt doubt : Doubt.values()) {
                Stream.of(Ending.values()).forEach(ending -> all.add(Arguments.of(api, doubt, ending)));
            }
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("cases")
    void afterAttemptInDoubt_everyFailureIsUnknown(Api api, Doubt doubt, Ending ending) {
        earlier.addAll(doubt.attempts());
        cluster.transport().onAny(request -> earlier.isEmpty() ? end(api, ending, request) : earlier.remove());

        EtcdException failure = api == Api.V2 ? repeatedSet() : repeatedCompaction();

        assertThat(earlier).isEmpty();
        assertThat(failure.outcome()).as(failure.getMessage()).isEqualTo(Outcome.UNKNOWN);
    }

    private EtcdException repeatedSet() {
        EtcdV2Client.Builder builder = ScriptedClients.clientOf(cluster.transport(), "a", "b", "c");
        configure(builder);
        try (EtcdV2Client etcd = builder.repeatUnconditionalSets().build()) {
            return catchThrowableOfType(
                    EtcdException.class,
                    () -> etcd.withDeadline(DEADLINE).keys().set("/foo", "bar"));
        }
    }

    private EtcdException repeatedCompaction() {
        EtcdClient.Builder builder = cluster.builder();
        configure(builder);
        try (EtcdClient etcd = builder.build()) {
            return catchThrowableOfType(
                    EtcdException.class,
                    () -> etcd.withDeadline(DEADLINE).maintenance().compact(5));
        }
    }

    private void configure(ClientBuilder<?, ?> builder) {
        builder.credentialsFrom(() -> {
            if (!hasCredentials) {
                throw new IllegalStateException("the vault is closed");
            }
            return new Credentials("ann", "secret");
        });
    }

    private Reaction end(Api api, Ending ending, HttpRequest request) {
        boolean isLogin = request.uri().getPath().endsWith("Authenticate");
        Reaction wantsLogin = api == Api.V2
                ? etcd(401, "{\"errorCode\":110,\"message\":\"The request requires user authentication\"}")
                : grpcError(16, "etcdserver: invalid auth token");
        hasCredentials = ending != Ending.SUPPLIER_FAILS;
        return switch (ending) {
            case REFUSED ->
                api == Api.V2
                        ? etcd(403, "{\"errorCode\":102,\"message\":\"Not a file\",\"cause\":\"/foo\"}")
                        : grpcError(7, "etcdserver: permission denied");
            case TOKEN_REFUSED -> isLogin ? token() : wantsLogin;
            case NO_API -> NOT_ETCD;
            case NOT_HTTP -> new Reaction.Fail(Kind.PROTOCOL, false);
            case UNREACHABLE -> refuse();
            case DEADLINE -> silenceWhileConnecting();
            case CLOSED -> new Reaction.Fail(Kind.CLOSED, true);
            case LOGIN_UNREACHABLE -> isLogin ? refuse() : wantsLogin;
            case LOGIN_INVALID -> isLogin ? NOT_ETCD : wantsLogin;
            case LOGIN_REFUSED ->
                isLogin ? grpcError(3, "etcdserver: authentication failed, invalid user ID or password") : wantsLogin;
            case SUPPLIER_FAILS -> wantsLogin;
            case CLIENT_THROWS -> throw new IllegalStateException("the transport is broken");
        };
    }

    private static Reaction token() {
        return new Reaction.Grpc(new byte[] {0, 0, 0, 0, 3, 18, 1, 't'}, Headers.of("grpc-status", "0"));
    }
}
