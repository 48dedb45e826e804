package dev.pinwheel.etcd.spi;

import java.io.Serial;

/** Thrown when a transport's HTTP stack cannot apply an option. */
public final class UnsupportedOptionException extends IllegalArgumentException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String option;

    /**
     * Creates an exception.
     *
     * @param option the name of the option in {@link TransportConfig}, such as "http2"
     * @param remedy why the stack cannot apply the option, and what to do instead
     */
    public UnsupportedOptionException(String option, String remedy) {
        super("option " + option + " is not supported: " + remedy);
        this.option = option;
    }

    /** Returns the name of the option in {@link TransportConfig}. */
    public String option() {
        return option;
    }
}
