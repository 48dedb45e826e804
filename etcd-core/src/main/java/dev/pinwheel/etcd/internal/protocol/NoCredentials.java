package dev.pinwheel.etcd.internal.protocol;

import java.net.URI;

/**
 * A call that failed because the application's credentials supplier failed. This is treated as an outage.
 *
 * @param endpoint the endpoint that the credentials were needed for
 */
public record NoCredentials(URI endpoint, Throwable cause) implements CallResult {}
