package dev.pinwheel.etcd.embedded.wire.server;

/** The result of {@link RequestParser#parse}. */
sealed interface ParseResult {

    /** The request needs more bytes. */
    record Incomplete() implements ParseResult {}

    /** The client waits for status 100 before it sends the body. */
    record AwaitsContinue() implements ParseResult {}

    record Complete(ServerRequest request) implements ParseResult {}

    /** The body was too long, and the parser has dropped it. */
    record BodyTooLarge(ServerRequest request) implements ParseResult {}

    /** The bytes are not a valid request. The connection must end. */
    record Refused(Refusal refusal) implements ParseResult {}
}
