package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.CommonName;
import dev.pinwheel.etcd.embedded.api.v3.auth.AccessCheck;
import dev.pinwheel.etcd.embedded.api.v3.auth.Accounts;
import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.request.Headers;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcCall;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A gRPC call from a client to one member. All methods run on the server's thread. */
final class Call {
    private static final String BEARER = "Bearer ";

    private final GrpcCall grpc;
    private final FaultyCall responses;
    private final V3Member member;
    private final List<Runnable> onEnd = new ArrayList<>();
    private Runnable onIdle = () -> {};
    private RequestRecord record = RequestRecord.unrecorded();
    private int messageSize;
    private boolean ended;

    Call(GrpcCall grpc, FaultyCall responses, V3Member member) {
        this.grpc = grpc;
        this.responses = responses;
        this.member = member;
    }

    /** Sets the journal record and size of the client message that is about to be handled. */
    void received(RequestRecord newRecord, int size) {
        record = newRecord;
        messageSize = size;
    }

    /** Returns the journal's record of the current message. */
    RequestRecord record() {
        return record;
    }

    String method() {
        return grpc.method();
    }

    int messageSize() {
        return messageSize;
    }

    /** Identifies the caller and returns a checker for its permissions. Throws if the token is invalid. */
    AccessCheck access() {
        Accounts accounts = member.cluster().accounts();
        Headers metadata = grpc.metadata();
        Optional<String> token = metadata.first("token").or(() -> metadata.first("authorization"));
        boolean checksToken = accounts.isEnabled() || !member.isAtLeast(EtcdVersion.V3_5);
        if (token.isPresent() && checksToken) {
            return new AccessCheck(accounts, Optional.of(identify(token.get())));
        }
        return new AccessCheck(
                accounts,
                grpc.connection()
                        .clientCertificate()
                        .map(certificate -> CommonName.of(certificate).orElse("")));
    }

    /**
     * Returns whether the client set {@code hasleader}, which asks a member without a leader to fail the call rather
     * than serve stale data.
     */
    boolean requiresLeader() {
        return grpc.metadata().first("hasleader").filter("true"::equals).isPresent();
    }

    /** Runs {@code action} on the server's thread when {@code result} succeeds, or fails the call if it fails. */
    <T> void await(CompletableFuture<T> result, Consumer<T> action) {
        await(result, action, this::fail);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles failures.
    <T> void await(CompletableFuture<T> result, Consumer<T> action, Consumer<Throwable> onFailure) {
        result.whenComplete((value, failure) -> schedule(Duration.ZERO, () -> {
            if (failure == null) {
                action.accept(value);
            } else {
                onFailure.accept(failure);
            }
        }));
    }

    /** Runs a task on the server's thread, unless the call has ended by then. */
    void schedule(Duration delay, Runnable task) {
        grpc.schedule(delay, () -> run(task));
    }

    /** Runs a task on the server's thread, even if the call has ended, but not if the member has stopped. */
    void scheduleOnServer(Runnable task) {
        grpc.connection().schedule(Duration.ZERO, task);
    }

    /** Runs a task, unless the call has ended. Ends the call if the task fails. */
    void run(Runnable task) {
        if (ended) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException | Error failure) {
            fail(failure);
        }
    }

    /** Sets the task that {@link #becomeIdle} runs to deliver queued client messages. */
    void onIdle(Runnable task) {
        onIdle = task;
    }

    /** Signals that the service is no longer busy, so that queued client messages are delivered. */
    void becomeIdle() {
        onIdle.run();
    }

    /** Runs a task when the call has ended, for whatever reason. */
    void onEnd(Runnable task) {
        onEnd.add(task);
    }

    boolean isCongested() {
        return grpc.isCongested();
    }

    /** Runs a task once the call is no longer congested. */
    void whenReady(Runnable task) {
        grpc.whenReady(() -> run(task));
    }

    void send(Content message) {
        record.changedNothing();
        recordStatus(GrpcStatus.OK);
        responses.send(ProtoWriter.encode(message));
    }

    /** Sends a unary response and ends the call. */
    void respond(Content message) {
        send(message);
        end();
    }

    void end() {
        end(GrpcStatus.OK);
    }

    void fail(Throwable failure) {
        GrpcStatus status = Failures.status(failure);
        if (Failures.isRefusal(status)) {
            record.refused();
        }
        recordStatus(status);
        end(status);
    }

    void end(GrpcStatus status) {
        responses.end(status);
        ended();
    }

    /** Marks the call as ended and runs the {@link #onEnd} tasks, at most once. */
    void ended() {
        if (!ended) {
            ended = true;
            onEnd.forEach(Runnable::run);
        }
    }

    private void recordStatus(GrpcStatus status) {
        if (!responses.losesResponses()) {
            record.answered(status.code());
        }
    }

    private String identify(String token) {
        boolean hasPrefix = token.startsWith(BEARER) && member.isAtLeast(EtcdVersion.V3_5);
        return member.cluster()
                .accounts()
                .identify(
                        hasPrefix ? token.substring(BEARER.length()) : token,
                        member.id(),
                        member.cluster().clock().instant());
    }
}
