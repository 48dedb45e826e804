package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.control.ActiveFaults;
import dev.pinwheel.etcd.embedded.control.FaultHit;
import dev.pinwheel.etcd.embedded.control.RequestJournal;
import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.wire.server.Handler;
import dev.pinwheel.etcd.embedded.wire.server.ServerConnection;
import dev.pinwheel.etcd.embedded.wire.server.ServerExchange;
import dev.pinwheel.etcd.embedded.wire.server.ServerRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Records the requests of one member, executes them and sends the responses, unless a fault applies. */
final class RequestHandler implements Handler {
    private final String member;
    private final RequestRecorder recorder;
    private final ActiveFaults faults;
    private final V2Api api;

    RequestHandler(String member, RequestJournal journal, ActiveFaults faults, V2Api api) {
        this.member = member;
        this.recorder = new RequestRecorder(member, journal);
        this.faults = faults;
        this.api = api;
    }

    @Override
    public void accepted(ServerConnection connection) {
        if (faults.resetsConnection(member)) {
            connection.reset();
        }
    }

    @Override
    public void handle(ServerRequest received, ServerExchange exchange) {
        exchange.connection().speedUp(); // Undo any throttling that a fault applied to the previous response.
        Request request = recorder.record(received, exchange.connection());
        Optional<FaultHit> fault = faults.hit(request.record());
        if (fault.isPresent()) {
            new FaultyExchange(exchange, request, fault.get())
                    .handle(onResponse -> execute(request, exchange, onResponse));
        } else {
            execute(request, exchange, new ResponseWriter(exchange, request.record())::send);
        }
    }

    @Override
    public void bodyTooLarge(ServerRequest received, ServerExchange exchange) {
        RequestRecord record = recorder.record(received, exchange.connection()).record();
        record.refused();
        record.answered(413);
        Handler.super.bodyTooLarge(received, exchange);
    }

    private void execute(Request request, ServerExchange exchange, Consumer<Response.Ready> onResponse) {
        ServerConnection connection = exchange.connection();
        Consumer<Response.Ready> recorded = response -> {
            recordEffect(request, response.status());
            onResponse.accept(response);
        };
        if (api.isReady()) {
            await(api.answer(request), connection, recorded);
        } else {
            api.whenReady(() -> onServerThread(connection, () -> await(api.answer(request), connection, recorded)));
        }
    }

    // The future never fails: on timeout, it completes with the onTimeout response.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static void await(Response response, ServerConnection connection, Consumer<Response.Ready> onResponse) {
        switch (response) {
            case PendingResponse pending -> {
                pending.response()
                        .thenAccept(later -> onServerThread(connection, () -> await(later, connection, onResponse)));
                connection.schedule(pending.timeout(), () -> pending.response().complete(pending.onTimeout()));
            }
            case Response.Ready ready -> onResponse.accept(ready);
        }
    }

    private static void onServerThread(ServerConnection connection, Runnable task) {
        connection.schedule(Duration.ZERO, task);
    }

    private static void recordEffect(Request request, int status) {
        boolean reads = request.method().equals("GET") || request.isHead();
        if (!reads && status < 300 && changesUsersOrMembers(request)) {
            request.record().applied();
        } else if (!reads && status >= 400 && status < 500) {
            request.record().refused();
        } else if (reads || status < 400) {
            request.record().changedNothing();
        }
    }

    private static boolean changesUsersOrMembers(Request request) {
        return request.target().startsWith("/v2/auth/") || request.target().startsWith(MembersApi.PATH);
    }
}
