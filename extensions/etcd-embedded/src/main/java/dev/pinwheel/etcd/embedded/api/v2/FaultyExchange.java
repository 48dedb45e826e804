package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.control.FaultHit;
import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.server.ResponseHead;
import dev.pinwheel.etcd.embedded.wire.server.ResponseStream;
import dev.pinwheel.etcd.embedded.wire.server.ServerConnection;
import dev.pinwheel.etcd.embedded.wire.server.ServerExchange;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/** Applies a fault to one exchange. */
final class FaultyExchange {
    private final ServerExchange exchange;
    private final ServerConnection connection;
    private final RequestRecord record;
    private final boolean isHead;
    private final FaultHit hit;

    FaultyExchange(ServerExchange exchange, Request request, FaultHit hit) {
        this.exchange = exchange;
        this.connection = exchange.connection();
        this.record = request.record();
        this.isHead = request.isHead();
        this.hit = hit;
    }

    /** Applies the fault. The request is executed only for a {@link Fault.AfterRequest} fault. */
    void handle(Consumer<Consumer<Response.Ready>> execute) {
        record.hitBy(hit.fault());
        if (hit.fault() instanceof Fault.AfterRequest after) {
            execute.accept(response -> applyToResponse(response, after));
        } else {
            record.changedNothing();
            respondInstead(hit.fault());
        }
    }

    private void respondInstead(Fault fault) {
        switch (fault) {
            case Fault.StallBeforeHead _ -> hit.stall(exchange);
            case Fault.Answer answer -> {
                record.answered(answer.status());
                exchange.respond(ResponseHead.of(answer.status(), answer.headers()), octets(answer.body()));
            }
            case Fault.Garbage garbage -> {
                connection.writeRaw(octets(garbage.bytes()));
                connection.close();
            }
            case Fault.HugeBody huge -> new HugeBodyWriter(exchange, record, huge).start();
            // Of these, only ResetBeforeResponse reaches this method.
            case Fault.ResetBeforeResponse _, Fault.OfConnection _, Fault.OfGrpc _, Fault.AfterRequest _ ->
                connection.reset();
        }
    }

    private void applyToResponse(Response.Ready response, Fault.AfterRequest fault) {
        switch (fault) {
            case Fault.SlowDrip drip -> {
                connection.slowDown(drip.bytes(), drip.interval());
                new ResponseWriter(exchange, record).send(response);
            }
            case Fault.TruncateBody truncation -> truncate(response, truncation.framing());
            case Fault.Delay delay ->
                connection.schedule(delay.time(), () -> new ResponseWriter(exchange, record).send(response));
            case Fault.ResetAfterApplying _ -> {
                endWatch(response);
                connection.reset();
            }
            case Fault.StallInHead _ -> {
                endWatch(response);
                if (!exchange.sharesConnection()) {
                    connection.writeRaw(octets(startOf(ResponseWriter.head(response))));
                }
                hit.stall(exchange);
            }
            // GoAway applies only to gRPC calls, so it never reaches this method.
            case Fault.StallAfterApplying _, Fault.GoAway _ -> {
                endWatch(response);
                hit.stall(exchange);
            }
        }
    }

    private void truncate(Response.Ready response, Fault.BodyFraming framing) {
        if (response instanceof FullResponse full && (isHead || full.body().isEmpty())) {
            new ResponseWriter(exchange, record).send(response);
            return;
        }
        endWatch(response);
        byte[] body = response instanceof FullResponse full ? ResponseWriter.body(full) : new byte[0];
        boolean hasLength = response instanceof FullResponse && framing == Fault.BodyFraming.CONTENT_LENGTH;
        Response.Ready head = hasLength ? response.with("Content-Length", Integer.toString(body.length)) : response;
        ResponseStream stream = exchange.stream(ResponseWriter.head(head));
        stream.write(Arrays.copyOf(body, body.length / 2));
        connection.close();
    }

    private static void endWatch(Response.Ready response) {
        if (response instanceof EventStream stream) {
            stream.close();
        }
    }

    /** Returns the status line, the name of the first header and the first character of its value. */
    private static String startOf(ResponseHead head) {
        Header first = head.headers().fields().get(0);
        return "HTTP/1.1 " + head.status() + " " + head.reason() + "\r\n" + first.name() + ": "
                + first.value().substring(0, 1);
    }

    private static byte[] octets(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
