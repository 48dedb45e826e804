package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spi.ServerText;
import java.util.Collection;
import java.util.stream.Collectors;

/** Formats names from etcd as an escaped, truncated list for one log line. */
public final class Names {
    private static final int MAX_NAMES = 20;

    private Names() {}

    public static String list(Collection<String> names) {
        return names.stream().limit(MAX_NAMES).map(ServerText::printable).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
    }
}
