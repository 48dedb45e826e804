package dev.pinwheel.etcd.tck.chapter;

import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Scripts;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * A server whose response is selected by the request's path. Over HTTP/2, it drops a response by resetting the stream.
 */
final class PathDrivenServer {
    private static final String HEAD = Scripts.responseHead("200 OK", "Content-Length: 1");

    enum Response {
        NOTHING,
        ONLY_HEAD,
        WHOLE,
        LOST_BEFORE_HEAD,
        LOST_IN_BODY
    }

    private final Map<String, Semaphore> held = new ConcurrentHashMap<>();
    private final Semaphore unanswered = new Semaphore(0);
    private final RawServer server;

    PathDrivenServer(Fixture fixture) {
        this.server = fixture.plain(this::serve);
    }

    URI uri(Response response) {
        return server.uri("/" + response);
    }

    /** Returns a URI that responds with headers immediately, and with the body "x" once the semaphore is released. */
    URI heldUntil(Semaphore mayEnd) {
        String path = "/held/" + held.size();
        held.put(path, mayEnd);
        return server.uri(path);
    }

    /** Has a permit for each request for {@link Response#NOTHING} that has arrived. */
    Semaphore unanswered() {
        return unanswered;
    }

    private void serve(ServerConnection connection) throws IOException, InterruptedException {
        boolean isOpen = true;
        while (isOpen) {
            String path = connection.readRequest().target();
            Semaphore mayEnd = held.get(path);
            if (mayEnd == null) {
                isOpen = answer(Response.valueOf(path.substring(1)), connection);
            } else {
                connection.write(HEAD);
                mayEnd.acquire();
                connection.write("x");
            }
        }
    }

    /** Returns whether the connection stays open. */
    private boolean answer(Response response, ServerConnection connection) throws IOException {
        switch (response) {
            case NOTHING -> unanswered.release();
            case ONLY_HEAD, LOST_IN_BODY -> connection.write(HEAD);
            case WHOLE -> connection.write(HEAD + "x");
            case LOST_BEFORE_HEAD -> {}
        }
        return response != Response.LOST_BEFORE_HEAD && response != Response.LOST_IN_BODY;
    }
}
