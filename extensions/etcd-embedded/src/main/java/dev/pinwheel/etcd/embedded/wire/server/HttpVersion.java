package dev.pinwheel.etcd.embedded.wire.server;

/** The HTTP version of a request. */
public enum HttpVersion {
    /** HTTP/1.0: no chunked encoding, and one request per connection unless the client asks for keep-alive. */
    HTTP_1_0("HTTP/1.0"),
    /** HTTP/1.1, or a later minor version. */
    HTTP_1_1("HTTP/1.1"),
    /** HTTP/2: each request has its own stream. */
    HTTP_2("HTTP/2.0");

    private final String text;

    HttpVersion(String text) {
        this.text = text;
    }

    /** Returns the version for the status line. */
    String text() {
        return text;
    }
}
