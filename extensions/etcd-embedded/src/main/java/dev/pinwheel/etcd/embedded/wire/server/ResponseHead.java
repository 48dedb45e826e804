package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Headers;

/**
 * The status line and headers of a response.
 *
 * <p>The server adds {@code Date} and the body length. If the headers already contain {@code Content-Length} or
 * {@code Transfer-Encoding}, it sends the body as is, so a test can declare a wrong length. {@code Connection: close}
 * closes the connection after the response.
 *
 * @param reason may be empty; one character per byte
 */
public record ResponseHead(int status, String reason, Headers headers) {

    /** Returns a head with the standard reason phrase. */
    public static ResponseHead of(int status, Headers headers) {
        return new ResponseHead(status, reason(status), headers);
    }

    /** Returns whether responses with this status never have a body. */
    boolean excludesBody() {
        return status < 200 || status == 204 || status == 304;
    }

    /** Returns the reason phrase that Go uses. */
    private static String reason(int status) {
        return switch (status) {
            case 200 -> "OK";
            case 201 -> "Created";
            case 204 -> "No Content";
            case 301 -> "Moved Permanently";
            case 302 -> "Found";
            case 304 -> "Not Modified";
            case 307 -> "Temporary Redirect";
            case 400 -> "Bad Request";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 405 -> "Method Not Allowed";
            case 409 -> "Conflict";
            case 412 -> "Precondition Failed";
            case 413 -> "Request Entity Too Large";
            case 415 -> "Unsupported Media Type";
            case 429 -> "Too Many Requests";
            case 500 -> "Internal Server Error";
            case 501 -> "Not Implemented";
            case 502 -> "Bad Gateway";
            case 503 -> "Service Unavailable";
            case 504 -> "Gateway Timeout";
            default -> "status code " + status;
        };
    }
}
