package dev.pinwheel.etcd.internal.protocol;

import java.net.URI;

/**
 * A call without a response, because the application's supplier has given no credentials. This counts as an outage.
 *
 * @param endpoint would have got the credentials
 */
public record NoCredentials(URI endpoint, Throwable cause) implements CallResult {}
