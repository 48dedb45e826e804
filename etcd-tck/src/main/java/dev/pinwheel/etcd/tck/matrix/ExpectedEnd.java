package dev.pinwheel.etcd.tck.matrix;

/** How a call must end. */
enum ExpectedEnd {
    COMPLETED("onComplete"),
    FAILED("onFailure because the server ended the stream or connection"),
    CANCELLED("a failure of kind CANCELLED after cancel()"),
    CLOSED("a failure of kind CLOSED after close()"),
    WITHDRAWN("a failure with requestNotSent() and provesUnprocessed() both true, because withdraw() returned true"),
    ANY("onComplete or onFailure");

    private final String description;

    ExpectedEnd(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }
}
