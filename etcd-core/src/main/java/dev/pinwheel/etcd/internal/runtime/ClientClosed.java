package dev.pinwheel.etcd.internal.runtime;

/** Creates and recognizes the exception for using a closed client, a plain {@link IllegalStateException}. */
public final class ClientClosed {
    private static final String MESSAGE = "the client is closed";

    private ClientClosed() {}

    public static IllegalStateException exception() {
        return new IllegalStateException(MESSAGE);
    }

    public static boolean is(Throwable thrown) {
        return thrown instanceof IllegalStateException && MESSAGE.equals(thrown.getMessage());
    }
}
