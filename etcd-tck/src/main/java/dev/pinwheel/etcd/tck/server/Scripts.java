package dev.pinwheel.etcd.tck.server;

/** Scripts and responses for many tests. In texts, each character is one byte. */
public final class Scripts {
    private Scripts() {}

    /** Answers every request with the same response. */
    public static Script answering(String response) {
        return connection -> {
            while (true) {
                connection.readRequest();
                connection.write(response);
            }
        };
    }

    /** Reads one request and never answers. */
    public static Script silent() {
        return connection -> {
            connection.readRequest();
            connection.stall();
        };
    }

    /** Answers one request and closes the connection. */
    public static Script answeringOnce(String response) {
        return connection -> {
            connection.readRequest();
            connection.write(response);
        };
    }

    /** Answers one request, and then sends nothing until the client closes the connection. */
    public static Script answeringAndStalling(String response) {
        return connection -> {
            connection.readRequest();
            connection.write(response);
            connection.stall();
        };
    }

    /**
     * Answers requests for "/warm", so that the client has a connection to reuse. After the first other request it runs
     * another script, which must answer that request.
     */
    public static Script warmThen(Script afterwards) {
        return connection -> {
            while (connection.readRequest().target().equals("/warm")) {
                connection.write(ok("warm"));
            }
            afterwards.serve(connection);
        };
    }

    /** Returns a response's status line and headers. */
    public static String responseHead(String status, String... fields) {
        return "HTTP/1.1 " + status + "\r\n" + String.join("\r\n", fields) + "\r\n\r\n";
    }

    /** Returns a response with status 200, a Content-Length and this body. */
    public static String ok(String body) {
        return "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }
}
