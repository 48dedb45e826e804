package dev.pinwheel.etcd.embedded.request;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The headers of a request or response, in order, including duplicates. */
public record Headers(List<Header> fields) {

    /** No headers. */
    public static final Headers NONE = new Headers(List.of());

    /** Copies the headers. */
    public Headers {
        fields = List.copyOf(fields);
    }

    /** Returns a single header. */
    public static Headers of(String name, String value) {
        return NONE.with(name, value);
    }

    /** Returns a copy with one more header at the end. */
    public Headers with(String name, String value) {
        List<Header> more = new ArrayList<>(fields);
        more.add(new Header(name, value));
        return new Headers(more);
    }

    /** Returns whether there is a header with this name, ignoring case. */
    public boolean contains(String name) {
        return first(name).isPresent();
    }

    /** Returns the first value of a header. */
    public Optional<String> first(String name) {
        return fields.stream()
                .filter(field -> field.name().equalsIgnoreCase(name))
                .map(Header::value)
                .findFirst();
    }

    /** Returns all values of a header. */
    public List<String> all(String name) {
        return fields.stream()
                .filter(field -> field.name().equalsIgnoreCase(name))
                .map(Header::value)
                .toList();
    }

    /** Returns whether the comma-separated values of a header contain a token. */
    public boolean hasToken(String name, String token) {
        return all(name).stream()
                .flatMap(value -> Arrays.stream(value.split(",", -1)))
                .anyMatch(item -> item.strip().equalsIgnoreCase(token));
    }
}
