package dev.pinwheel.etcd.embedded.request;

/**
 * A header of a request or response.
 *
 * @param value without surrounding white space, one character per byte
 */
public record Header(String name, String value) {}
