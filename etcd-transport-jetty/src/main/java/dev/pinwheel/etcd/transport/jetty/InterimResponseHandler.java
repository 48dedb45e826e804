package dev.pinwheel.etcd.transport.jetty;

import org.eclipse.jetty.client.ProcessingProtocolHandler;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Skips all interim (1xx) responses (T3.2). Jetty handles only 100, 102 and 103, and the exchange would hang after any
 * other.
 */
final class InterimResponseHandler extends ProcessingProtocolHandler {

    @Override
    public String getName() {
        return "interim";
    }

    @Override
    public boolean accept(Request request, Response response) {
        return HttpStatus.isInterim(response.getStatus());
    }
}
